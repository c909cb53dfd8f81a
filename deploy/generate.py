#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the files that repeat deploy/helm/manifest: the flat manifest, and the pod template,
RBAC objects and canary of each migration. Run it after a change there.

    deploy/generate.py [--check]

With --check it only names the files that are outdated.
"""
import copy
import json
import sys
from pathlib import Path
from typing import Any

import yaml

Object = dict[str, Any]

DEPLOY = Path(__file__).resolve().parent
MANIFEST = DEPLOY / "helm/manifest"

# flannel's container has these flags and mounts, and a migration keeps the user's.
FLANNEL_FLAGS = ("--kube-subnet-mgr", "--ip-masq")
FLANNEL_MOUNTS = ("run-flannel", "flannel-cfg")
# flannel's pod has these volumes under other names.
FLANNEL_VOLUMES = {"cni-bin": "cni-plugin", "cni-conf": "cni"}
# The agent does the work of these init containers.
FLANNEL_INSTALLERS = ("install-cni-plugin", "install-cni")
FLANNEL_NAMESPACES = ("kube-flannel", "kube-system")
# It is below the request of flannel's manifest, so that the API server refuses to mix that
# manifest into a DaemonSet that was patched in the cluster.
PATCHED_MEMORY_LIMIT = "32Mi"

ABOUT_FLAT = """\
Loden for a Kubernetes cluster. In a new cluster, first set Network (below, in net-conf.json) to
the pod network of the cluster: with kubeadm the value of --pod-network-cidr. Then run:
    kubectl apply -f deploy/kube-loden.yml
On Kubernetes 1.29, leave out the admission policies at the end (docs/install/admission.md)."""

ABOUT_REPORTS = """\
Allows the agents' reports. With more than 20 nodes, add this file to your resources. The component
leaves it out, because flannel may run in kube-system (docs/reference/diagnostics.md#reports)."""

ABOUT_RBAC = """\
Gives Loden's RBAC permissions to flannel's ServiceAccount.
With more than 20 nodes, also allow the agents' reports (docs/reference/diagnostics.md#reports):
    kubectl -n kube-flannel create role loden-reports --verb=create,patch --resource=leases
    kubectl -n kube-flannel create rolebinding loden-reports --role=loden-reports \\
        --serviceaccount=kube-flannel:flannel"""

ABOUT_CANARY = """\
The canary (docs/install/canary.md). It needs the namespace, the nodes and the pull secrets of the agents."""

ABOUT_PATCH = """\
Puts Loden into the DaemonSet of flannel {}. The same commands install a newer Loden later:
    kubectl apply -f rights.yml
    kubectl -n {} patch daemonset {} --patch-file {}

A patch cannot check these three things. make-patch.sh checks them, and fits other shapes:
    - the backend is vxlan, host-gw, wireguard, ipip or alloc;
    - the command is /opt/bin/flanneld, because Loden's image has no shell;
    - install-cni, which this removes, only copies cni-conf.json to 10-flannel.conflist.
If flannel's container or its volumes have other names, the API server refuses the patch.

Your flags, variables, CNI directories, choice of nodes and other containers stay as they are.
The command stays, too: flanneld is Loden's agent in this image."""


def load(name: str) -> list[Object]:
    return list(yaml.safe_load_all((MANIFEST / name).read_text()))


def as_yaml(*documents: object) -> str:
    without_aliases = json.loads(json.dumps(documents))
    return yaml.safe_dump_all(without_aliases, sort_keys=False, default_flow_style=None, width=120)


def admission_policies() -> str:
    """Returns admission.yml without its licence line."""
    return (MANIFEST / "admission.yml").read_text().partition("\n")[2]


def flat_manifest() -> str:
    names = [*load("kustomization.yaml")[0]["resources"], "canary.yml"]
    return "".join("---\n" + (MANIFEST / name).read_text() for name in names) + admission_policies()


# ---- the pod template ----

TEMPLATE = load("daemonset.yml")[0]["spec"]["template"]
(INSTALLER,) = TEMPLATE["spec"]["initContainers"]
VOLUMES = {v["name"]: v for v in TEMPLATE["spec"]["volumes"] if v["name"] not in FLANNEL_MOUNTS}
NEW_VOLUMES = [volume for name, volume in VOLUMES.items() if name not in FLANNEL_VOLUMES]


def as_variable(flag: str) -> Object:
    name, _, value = flag.removeprefix("--").partition("=")
    return {"name": "FLANNELD_" + name.upper().replace("-", "_"), "value": value or "true"}


def migrated_agent() -> Object:
    """Returns what a migration sets in flannel's container. Flags become variables, because a
    patch would replace the user's list."""
    agent = copy.deepcopy(TEMPLATE["spec"]["containers"][0])
    del agent["command"], agent["envFrom"]
    agent["env"][:0] = [as_variable(f) for f in agent.pop("args") if f not in FLANNEL_FLAGS]
    agent["volumeMounts"] = [m for m in agent["volumeMounts"] if m["name"] in VOLUMES]
    return agent


def merged_agent() -> Object:
    """Returns the same for a strategic merge patch, in which null removes a field."""
    agent = migrated_agent()
    agent["startupProbe"] = None
    for probe in ("livenessProbe", "readinessProbe"):
        agent[probe] |= {"httpGet": None, "tcpSocket": None}
    agent["resources"]["limits"]["cpu"] = None
    for mount in agent["volumeMounts"]:
        mount["name"] = FLANNEL_VOLUMES.get(mount["name"], mount["name"])
    return agent


def merge_patch(pod: Object) -> Object:
    metadata = TEMPLATE["metadata"] | {"labels": {"loden-part": "agent"}}
    removed = [{"name": name, "$patch": "delete"} for name in FLANNEL_INSTALLERS]
    pod = {"initContainers": [*removed, INSTALLER]} | pod
    return {"spec": {"template": {"metadata": metadata, "spec": pod}}}


def kubectl_patch(flannel_mount: str, volumes: list[Object]) -> str:
    """Returns a patch for a DaemonSet in the cluster. If flannel's container has another name, it
    would add a second agent. Then `flannel_mount` lacks its name, which the API server refuses."""
    agent = merged_agent()
    agent["resources"]["limits"]["memory"] = PATCHED_MEMORY_LIMIT
    # Earlier patches have set this variable, which removes the port guard at each stop of the agent.
    agent["env"].append({"name": "FLANNELD_VXLAN_GUARD_STAYS", "$patch": "delete"})
    agent["volumeMounts"].insert(0, {"mountPath": flannel_mount})
    return as_yaml(merge_patch({"containers": [agent], "volumes": volumes}))


def component_patch() -> str:
    head = {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "any"}}
    return as_yaml(head | merge_patch({"containers": [merged_agent()]}))


def component_volumes() -> str:
    path = "/spec/template/spec/volumes/-"
    return as_yaml([{"op": "add", "path": path, "value": volume} for volume in NEW_VOLUMES])


# ---- RBAC ----

def migrated_roles() -> list[Object]:
    """Returns the ClusterRole, and the Roles of the agents' namespace."""
    roles = [o for o in load("rbac.yml") if o["kind"] in ("ClusterRole", "Role")]
    return [role for role in roles if role["metadata"].get("namespace") != "default"]


def roles_for_any_namespace() -> list[Object]:
    """Returns those that are safe in kube-system, whose Leases elect the control plane's leaders."""
    return [role for role in migrated_roles() if all("leases" not in r["resources"] for r in role["rules"])]


def with_bindings(roles: list[Object], namespaces: tuple[str, ...]) -> str:
    """Returns the roles, each bound to flannel's ServiceAccount in these namespaces."""
    subjects = [{"kind": "ServiceAccount", "name": "flannel", "namespace": n} for n in namespaces]
    objects = []
    for role in roles:
        kind, name = role["kind"], role["metadata"]["name"]
        objects += [role, {
            "apiVersion": role["apiVersion"],
            "kind": kind + "Binding",
            "metadata": role["metadata"] | {"name": "loden-from-flannel" if name == "loden" else name},
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": kind, "name": name},
            "subjects": subjects,
        }]
    return as_yaml(*objects)


def kubectl_rbac() -> str:
    """Returns only ClusterRoles, because it is not known which of flannel's namespaces exists."""
    roles = roles_for_any_namespace()
    for role in roles:
        role["kind"] = "ClusterRole"
        role["metadata"].pop("namespace", None)
    return with_bindings(roles, FLANNEL_NAMESPACES)


# ---- the canary ----

def canary_objects() -> list[Object]:
    """Returns them without the annotation that hides them from kustomize."""
    objects = load("canary.yml")
    for metadata in (o["metadata"] for o in objects):
        del metadata["annotations"]["config.kubernetes.io/local-config"]
        if not metadata["annotations"]:
            del metadata["annotations"]
    return objects


# ---- the files ----

def jq_definitions() -> str:
    agent = migrated_agent()
    agent["resources"]["limits"]["memory"] = PATCHED_MEMORY_LIMIT
    values = {"AGENT": agent, "INSTALLER": INSTALLER, "VOLUMES": VOLUMES, "ROLES": migrated_roles(),
              "CANARY": canary_objects()}
    return "".join(f"def {name}: {json.dumps(v, indent=2)};\n" for name, v in values.items())


def files() -> dict[str, tuple[str, str]]:
    """Returns the description and the content of each file."""
    other_roles = [role for role in migrated_roles() if role not in roles_for_any_namespace()]
    plugins = VOLUMES["cni-bin"] | {"name": FLANNEL_VOLUMES["cni-bin"]}  # old versions lack it
    return {
        "kube-loden.yml": (ABOUT_FLAT, flat_manifest()),
        "from-flannel/patch.yml": (
            ABOUT_PATCH.format("0.15 or later", "kube-flannel", "kube-flannel-ds", "patch.yml"),
            kubectl_patch("/run/flannel", NEW_VOLUMES)),
        "from-flannel/patch-old.yml": (
            ABOUT_PATCH.format("0.10 to 0.14", "kube-system", "kube-flannel-ds-amd64", "patch-old.yml"),
            kubectl_patch("/etc/kube-flannel/", [*NEW_VOLUMES, plugins])),
        "from-flannel/rights.yml": (ABOUT_RBAC, kubectl_rbac()),
        "from-flannel/jq/manifest.jq": ("What the migration script takes from the manifest.", jq_definitions()),
        "kustomize/canary/canary.yml": (ABOUT_CANARY, as_yaml(*canary_objects())),
        "kustomize/new-cluster/admission.yml": (
            "A copy, because a component can read only the files of its own folder.", admission_policies()),
        "kustomize/from-flannel/pod.yml": ("Puts Loden into flannel's pod.", component_patch()),
        "kustomize/from-flannel/volumes.yml": (
            "Appends Loden's volumes, so that flannel's keep their indexes for your JSON patches.",
            component_volumes()),
        "kustomize/from-flannel/rbac.yml": (
            ABOUT_RBAC.splitlines()[0], with_bindings(roles_for_any_namespace(), FLANNEL_NAMESPACES[:1])),
        "kustomize/from-flannel/reports.yml": (ABOUT_REPORTS, with_bindings(other_roles, FLANNEL_NAMESPACES[:1])),
    }


def main() -> int:
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__)
    status = 0
    for name, (about, content) in files().items():
        heading = ["SPDX-License-Identifier: Apache-2.0", *about.splitlines(), "",
                   "Made by deploy/generate.py from deploy/helm/manifest, which explains the values."]
        text = "".join(f"# {line}".rstrip() + "\n" for line in heading) + content
        if not sys.argv[1:]:
            (DEPLOY / name).write_text(text)
        elif (DEPLOY / name).read_text() != text:
            print(f"deploy/{name}:1: differs from deploy/helm/manifest: run deploy/generate.py")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
