#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints what one version renders from the overlays and chart values of a release, as input for compare.py.

    renderings.py RELEASE VERSION FLANNEL

RELEASE and VERSION are folders with a version's `deploy`, and in `made` the files of its deploy/manifests.sh and its
unpacked kustomize archive. FLANNEL is flannel's manifest. It needs kubectl and Helm, and no cluster.
"""
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any, Iterator

import yaml

HERE = Path(__file__).resolve().parent
ADMISSION_API = "--api-versions=admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy"
# What the agent assumes without these keys. So adding one of them with another value is a difference.
DEFAULT_SETTINGS = {"network-policy": "audit", "cluster-network-policy": "audit", "flow-history": "off",
                    "shortcut": "off", "acceleration": ""}
BACKENDS = ("vxlan", "host-gw", "wireguard", "ipip", "udp", "alloc", "extension")
# For the values of which neither values.yaml nor the schema has an example.
SAMPLES = {
    "podCidr": "10.8.0.0/16",
    "podCidrv6": "fd00:8::/48",
    "loden.image": "registry.example/loden:mine",
    "loden.networkPolicyRouters": ["vpn", "edge"],
    "loden.flowHistory": "7d",
    "loden.relay": "203.0.113.7",
    "loden.pskSecret": "my-psk",
    "loden.confirm": "c0000000",
    "global.imagePullSecrets": [{"name": "my-registry"}],
    "flannel.nodeSelector": {"pool": "a"},
    "flannel.affinity": None,
    "flannel.cniBinDir": "/usr/libexec/cni",
    "flannel.cniConfDir": "/var/lib/cni/net.d",
    "flannel.healthz.port": 9000,
    "netpol.args": ["--v=4"],
    "netpol.image.repository": "registry.example/netpol",
    "netpol.image.tag": "mine",
}
# What a value needs to have an effect.
NEEDS = {
    "loden.ipv6FromIPv4": {"podCidrv6": "fd00:8::/48"},
    "loden.extension": {"flannel.backend": "extension", "loden.allowExtension": True},
    "netpol.args": {"netpol.enabled": True},
    "netpol.image.repository": {"netpol.enabled": True},
    "netpol.image.tag": {"netpol.enabled": True},
}


def render(*command: str | Path) -> dict[str, Any]:
    """Returns the objects that the command prints, or its error."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=120)
    if done.returncode:
        return {"error": done.stderr}
    objects = {}
    text = re.sub(r"localhost/loden:[0-9.]+", "localhost/loden:VERSION", done.stdout)
    for item in filter(None, yaml.load_all(text, yaml.CSafeLoader)):
        if item["kind"] == "ConfigMap":
            data = DEFAULT_SETTINGS | item["data"]
            item["data"] = {key: json.loads(value) if key.endswith(".json") else value for key, value in data.items()}
        objects["/".join((item["kind"], item["metadata"].get("namespace", ""), item["metadata"]["name"]))] = item
    return objects


# ---- kustomize ----

def overlays(release: Path, place: str) -> Iterator[tuple[str, str]]:
    """Yields the name and the kustomization of each overlay on the release's folders in this place."""
    kinds = {file.parent.name: yaml.safe_load(file.read_text())["kind"]
             for file in sorted((release / place).glob("*/kustomization.yaml"))}
    for name, kind in kinds.items():
        if kind == "Kustomization":
            yield name, f"resources: [{place}/{name}]"
        elif name == "from-flannel":
            yield name, f"resources: [flannel.yml, {place}/{name}/reports.yml]\ncomponents: [{place}/{name}]"
        else:
            yield f"base with {name}", f"resources: [{place}/base]\ncomponents: [{place}/{name}]"
        if "from-flannel" in kinds and name.startswith("wireguard-"):
            yield (f"from-flannel with {name}",
                   f"resources: [flannel.yml]\ncomponents: [{place}/from-flannel, {place}/{name}]")
    for file in sorted((HERE / "overlays").iterdir()) if kinds else ():
        yield f"base with {file.name}", f"resources: [{place}/base]\n{file.read_text()}"


def kustomize_results(release: Path, version: Path, flannel: Path) -> Iterator[tuple[str, Any]]:
    shutil.copyfile(flannel, version / "flannel.yml")
    for label, place in (("deploy/kustomize", "deploy/kustomize"), ("loden-kustomize.tgz", "made/loden")):
        for name, text in overlays(release, place):
            (version / "kustomization.yaml").write_text(text)
            yield f"{label}: {name}", render("kubectl", "kustomize", version)


# ---- the chart ----

def leaves(values: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for key, value in values.items():
        if prefix + key in ("loden", "global", "flannel", "flannel.healthz", "netpol", "netpol.image"):
            yield from leaves(value, f"{prefix}{key}.")
        else:
            yield prefix + key, value


def documented_values(chart: Path) -> dict[str, list[Any]]:
    """Returns the values to try for each name in values.yaml."""
    text = (chart / "values.yaml").read_text()
    rules = json.loads((chart / "values.schema.json").read_text())["properties"]["loden"]["properties"]
    defaults = yaml.safe_load(text)
    defaults = dict(leaves(defaults | {"flannel": {}}))
    result = {}
    for name, value in leaves(yaml.safe_load(re.sub(r"(?m)^( +)# ", r"\1", text))):
        if name in SAMPLES:
            result[name] = [SAMPLES[name]]
        elif name not in defaults:
            result[name] = [value]
        elif isinstance(value, bool):
            result[name] = [not value]
        else:
            result[name] = [choice for choice in rules[name.removeprefix("loden.")]["enum"] if choice != value]
    return result


def as_flags(values: dict[str, Any]) -> list[str]:
    return [f"--set-json={name}={json.dumps(value)}" for name, value in values.items()]


def chart_flags(chart: Path) -> Iterator[tuple[str, list[str]]]:
    yield "defaults", []
    yield "an upgrade", ["--is-upgrade"]
    yield "admission policies", [ADMISSION_API]
    yield "kube-system", [ADMISSION_API, "--namespace=kube-system"]
    documented = documented_values(chart)
    for name, choices in documented.items():
        for value in choices:
            yield f"{name}={json.dumps(value)}", [ADMISSION_API, *as_flags(NEEDS.get(name, {}) | {name: value})]
    of_flannel = {name: choices[0] for name, choices in documented.items() if name.startswith("flannel.")}
    for backend in BACKENDS:
        values = of_flannel | {"flannel.backend": backend, "loden.allowExtension": backend == "extension"}
        yield f"all of flannel's values with {backend}", as_flags(values)
    for file in sorted((HERE / "values").iterdir()):
        yield file.name, [f"--values={file}"]
        if "loden.cluster" in documented:
            yield f"{file.name} in a migration", [f"--values={file}", "--set=loden.cluster=from-flannel"]


def chart_results(release: Path, version: Path) -> Iterator[tuple[str, Any]]:
    chart = version / "made/loden-chart.tgz"
    for name, flags in chart_flags(release / "deploy/helm"):
        yield f"chart: {name}", render("helm", "template", "flannel", chart, "--namespace=kube-flannel", *flags)
    for archive in sorted((release / "made").glob("*-chart.tgz")):
        about = subprocess.check_output(("helm", "show", "chart", version / "made" / archive.name))
        yield archive.name, {"name": yaml.safe_load(about)["name"]}


def main(release: Path, version: Path, flannel: Path) -> None:
    results = dict([*kustomize_results(release, version, flannel), *chart_results(release, version)])
    for case, result in results.items():
        if "error" in result:
            print(f"{version.name} cannot render {case}: {result['error']}", file=sys.stderr)
            if version == release:
                sys.exit(1)
    json.dump(results, sys.stdout)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*map(Path, sys.argv[1:]))
