# SPDX-License-Identifier: Apache-2.0
"""What an administrator may write into the ConfigMap, on purpose or by mistake."""
import json
import random
from dataclasses import dataclass
from typing import Any, Iterator, Sequence

NET, CNI = "net-conf.json", "cni-conf.json"
ABSENT = None
BOOLEAN, FLAG = (True, False), ("true", "false")
MISTAKE_RATE = 0.35
RESTART_BACKENDS = ("udp", "alloc", "extension")  # docs/backends/change.md

Config = dict[str, Any]  # the ConfigMap's data, with its JSON files parsed


@dataclass(frozen=True)
class Key:
    path: str
    valid: Sequence[Any]
    wrong: Sequence[Any] = ()
    backends: Sequence[str] = ()  # that have this key; an edit selects the first unless one is in use
    weight: int = 1


def all_keys(backends: Sequence[str]) -> list[Key]:
    """`backends`: those that the kernel supports, and that agents change between while they run."""
    backend, flannel = f"{NET}/Backend", f"{CNI}/plugins/0"
    vxlan, wireguard, extension = ["vxlan"], ["wireguard"], ["extension"]
    return [
        Key(f"{NET}/Network", ["10.244.0.0/16", "10.128.0.0/9", "10.244.0.0/20"],
            ["10.224.0.0/16", "10.244.0.0/23", "10.244.0.0"], weight=2),
        Key(f"{NET}/IPv6Network", ["fd00:10:244::/56", "fd00:10:244::/48"], ["fd00:10:224::/56"]),
        Key(f"{NET}/EnableIPv4", [True, ABSENT], [False]),
        Key(f"{NET}/EnableIPv6", BOOLEAN, ["true"], weight=2),
        Key(f"{NET}/LodenIPv6FromIPv4", [True, False, ABSENT], ["true"], weight=2),
        Key(f"{NET}/EnableNFTables", BOOLEAN, ["yes"]),
        Key(f"{NET}/SubnetLen", [24, 26], [42, "24"]),
        Key(f"{NET}/SubnetMin", ["10.244.2.0", ABSENT], ["10.224.2.0"]),
        Key(f"{NET}/SubnetMax", ["10.244.9.0", ABSENT], ["10.244.9"]),
        Key(f"{NET}/IPv6SubnetLen", [64, 80], [640]),
        Key(f"{NET}/IPv6SubnetMin", ["fd00:10:244:2::", ABSENT], ["10.244.2.0"]),
        Key(f"{NET}/IPv6SubnetMax", ["fd00:10:244:9::", ABSENT], ["fd00:10:244:9:"]),
        Key(backend, [{"Type": name} for name in backends], ["vxlan", {}]),
        Key(f"{backend}/Type", backends, ["vxlna", "wireguard-native", "ipip", *RESTART_BACKENDS], weight=5),
        Key(f"{backend}/VNI", [1, 2, 128, 4096], [-1, "1"], vxlan),
        Key(f"{backend}/Port", [8472, 4789], [84720], ["vxlan", "udp"]),
        Key(f"{backend}/MTU", [1400, 1460, ABSENT], [140, 9000], ["vxlan", "wireguard"], weight=2),
        Key(f"{backend}/GBP", BOOLEAN, [1], vxlan),
        Key(f"{backend}/Learning", BOOLEAN, ["no"], vxlan),
        Key(f"{backend}/DirectRouting", BOOLEAN, ["true"], ["vxlan", "ipip"]),
        Key(f"{backend}/ListenPort", [51820, 51830], [518200, 51821], wireguard),
        Key(f"{backend}/ListenPortV6", [51821, 51831], [51820], wireguard),
        Key(f"{backend}/PSK", ["B" * 42 + "A=", ABSENT], ["secret"], wireguard),
        Key(f"{backend}/PersistentKeepaliveInterval", [0, 25], ["25s"], wireguard),
        Key(f"{backend}/Relay", ["192.168.77.1", ABSENT], ["192.168.77.111"], wireguard),
        Key(f"{backend}/Mode", ["ipv4", "ipv6", "auto", ABSENT], ["seperate"], wireguard),
        Key(f"{backend}/PreStartupCommand", ["true"], ["ture"], extension),
        Key(f"{backend}/PostStartupCommand", ["true"], ["ture"], extension),
        Key(f"{backend}/SubnetAddCommand", ["ip route replace $SUBNET via $PUBLIC_IP"], ["ip ruote"], extension),
        Key(f"{backend}/SubnetRemoveCommand", ["ip route del $SUBNET"], ["ip ruote"], extension),
        Key("network-policy", ["on", "on", "on", "audit", "off", ABSENT], ["enforce", "onn"], weight=4),
        Key("cluster-network-policy", ["on", "audit", "off", ABSENT], ["enforce"]),
        Key("network-policy-routers", ["default", "vpn", ABSENT], ["kube_system!"]),
        Key("shortcut", ["on", "off", ABSENT], ["yes"], weight=2),
        Key("acceleration", ["flow-cache", "shortcut", "off", ABSENT], ["flowcache"], weight=2),
        Key(f"{CNI}/name", ["cbr0"], ["cbr 0", "cbr1"]),
        Key(f"{CNI}/cniVersion", ["0.3.1", "0.4.0", "1.0.0"], ["0.31"]),
        Key(f"{flannel}/type", ["flannel"], ["flanel"]),
        Key(f"{flannel}/delegate/hairpinMode", BOOLEAN, ["true"]),
        Key(f"{flannel}/delegate/isDefaultGateway", [True], ["true"]),
        Key(f"{CNI}/plugins/1/type", ["portmap"], ["portmpa"]),
        Key(f"{CNI}/plugins/1/capabilities/portMappings", BOOLEAN, ["true"]),
        Key("FLANNELD_IFACE", ["eth0", ABSENT], ["eht0", "lo"]),
        Key("FLANNELD_IFACE_REGEX", [r"^192\.168\.77\.|^fd77:", ABSENT], ["eth[0", r"^192\.168\.77\."]),
        Key("FLANNELD_IFACE_CAN_REACH", ["192.168.77.254", ABSENT], ["gateway"]),
        Key("FLANNELD_PUBLIC_IP", [ABSENT], ["192.168.77.1"]),
        Key("FLANNELD_NO_MASQ", ["172.16.0.0/12", "192.168.0.0/16", ABSENT], ["192.168.0.0/61"]),
        Key("FLANNELD_IPV6_MASQ", FLAG, ["no"]),
        Key("FLANNELD_IP_BLACKHOLE_ROUTE", FLAG, ["on"]),
        Key("FLANNELD_IPTABLES_FORWARD_RULES", FLAG, ["flase"]),
        Key("FLANNELD_VXLAN_GUARD", FLAG, ["off"]),
        Key("FLANNELD_FAST_PATH", ["true", ABSENT], ["yes"]),
        Key("FLANNELD_FAST_PATH_EXTERNAL", ["true", ABSENT], ["yes"]),
        Key("FLANNELD_FAST_PATH_PACKETS", ["1", ABSENT], ["0"]),
    ]


def deal(keys: list[Key], rng: random.Random) -> Iterator[Key]:
    """Yields the keys in random order, and all of them before it starts again."""
    deck = [key for key in keys for _ in range(key.weight)]
    while True:
        yield from rng.sample(deck, len(deck))


def render(config: Config) -> dict[str, str]:
    return {key: value if isinstance(value, str) else json.dumps(value) for key, value in config.items()}


def backend_of(config: Config) -> str | None:
    """None: the configuration is malformed."""
    try:
        return config[NET].get("Backend", {"Type": "udp"})["Type"]
    except (AttributeError, KeyError, TypeError):
        return None


@dataclass(frozen=True)
class Edit:
    config: Config
    text: str
    is_mistake: bool
    touches_key: bool = True


def edit(before: Config, last_good: Config, key: Key, rng: random.Random) -> Edit:
    config = json.loads(json.dumps(before))
    *parents, name = key.path.split("/")
    file = parents[0] if parents else None
    if file:  # whoever edits a file again also corrects the last mistake in it
        config[file] = json.loads(json.dumps(last_good[file]))
    place = key.path
    if key.backends and backend_of(config) not in key.backends:
        config[NET]["Backend"] = {"Type": key.backends[0]}
        place += f" (and Type {key.backends[0]})"
    parent = config
    for part in parents:
        parent = parent[int(part) if part.isdigit() else part]

    mistake = rng.choice(["value", "value", "name", "syntax"]) if rng.random() < MISTAKE_RATE else None
    if mistake == "syntax" and file:
        config[file] = json.dumps(config[file])[:-1] + ",}"
        return Edit(config, f"{file} gets a trailing comma", True, touches_key=False)
    if mistake == "name" and name in parent:
        typo = name[:-2] + name[-1]
        parent[typo] = parent.pop(name)
        return Edit(config, f"{place} is misspelled as {typo}", True)
    others = [value for value in key.valid if value != parent.get(name)]
    is_mistake = bool(mistake) or not others
    value = parent[name] = rng.choice(key.wrong if is_mistake else others)
    if value is ABSENT:
        del parent[name]
    return Edit(config, f"{place} = {json.dumps(value)}", is_mistake)
