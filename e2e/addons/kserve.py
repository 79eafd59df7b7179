"""Install the real controllers of KServe and net-istio from a folder that the tester supplies.

The folder has the programs `manager` and `router`, and `kserve.yaml` with KServe's manifests. Its
subfolder `net-istio` has that project's program `controller` and its folder `config`. The modules
`kourier` and `flux` describe two further subfolders, and `next` has the same layout for the
release of KServe that follows.
"""

import base64
import json
import os
from pathlib import Path
from typing import Any

import yaml

from e2e.addons import knative, manifests
from e2e.addons.manifests import Object
from e2e.bed import certificates, versions
from e2e.bed.bed import Bed
from e2e.bed.prerequisites import UnavailableError

VARIABLE = "INGRESSCTL_KSERVE"
NAMESPACE = "kserve"

_NET_ISTIO = "net-istio/controller"
_NET_ISTIO_MANIFESTS = tuple(
    f"net-istio/config/{name}.yaml"
    for name in ("200-clusterrole", "400-config-istio", "500-controller")
)
"""The harness has its own Gateways, and net-istio's webhook is not needed to serve routes."""
NEXT_FILES = tuple(f"next/{name}" for name in ("manager", "router", "kserve.yaml"))
NET_ISTIO_FILES = (_NET_ISTIO, *_NET_ISTIO_MANIFESTS)
_FILES = ("manager", "router", "kserve.yaml")
_CONFIG = ("configmap", "inferenceservice-config", "-n", NAMESPACE)
_EDITED_KEYS = ("ingress", "deploy", "inferenceService")
_AUTHORITY = (
    "mutatingwebhookconfiguration/inferenceservice.serving.kserve.io",
    "-o=jsonpath={..caBundle}",
)


def find_folder(*further: str) -> Path:
    """Return the tester's folder, which must also have `further` files. Raises UnavailableError."""
    folder = Path(os.environ.get(VARIABLE, "")).absolute()
    names = (*_FILES, *further)
    for name in names:
        if not (folder / name).is_file():
            remedy = f"set {VARIABLE} to a folder with {', '.join(names)}"
            raise UnavailableError(f"{folder / name} does not exist", remedy)
    return folder


def select_next_release() -> None:
    """Make this process and its children use the subfolder `next` of the tester's folder."""
    os.environ[VARIABLE] = str(Path(os.environ.get(VARIABLE, ""), "next"))


def read_version(name: str = "kserve.yaml") -> str:
    """Return the tag of the controller's image, from which ingressctl detects the release."""
    (deployment,) = _take(load(name), "Deployment")
    containers = deployment["spec"]["template"]["spec"]["containers"]
    (image,) = (item["image"] for item in containers if item["name"] == "manager")
    return str(image).rpartition(":")[2]


def list_images() -> dict[str, list[str]]:
    """Return the command for each image of KServe and net-istio."""
    folder = find_folder()
    return {
        "kserve-controller": [str(folder / "manager")],
        "router": [str(folder / "router")],
        "ko://knative.dev/net-istio/cmd/controller": [str(folder / _NET_ISTIO)],
    }


def list_next_images() -> dict[str, list[str]]:
    """Return the commands for the next release's tag. They must come before `list_images`."""
    folder, tag = find_folder(*NEXT_FILES) / "next", read_version("next/kserve.yaml")
    return {
        f"*/kserve-controller:{tag}": [str(folder / "manager")],
        f"*/router:{tag}": [str(folder / "router")],
    }


def install_net_istio(bed: Bed) -> None:
    """Install Knative's network layer for Istio, after both of them."""
    versions.record("net-istio", versions.describe_program(find_folder() / _NET_ISTIO))
    manifests.apply(bed, (obj for name in _NET_ISTIO_MANIFESTS for obj in load(name)))
    manifests.wait_for_deployments(bed, knative.NAMESPACE)


def install(bed: Bed, **ingress: Any) -> None:
    """Install with these `ingress` settings. KServe looks for other CRDs only at its start."""
    versions.record("KServe", versions.describe_program(find_folder() / "manager"))
    objects = load("kserve.yaml")
    bed.add_crds(_take(objects, "CustomResourceDefinition"))
    (deployment,) = _take(objects, "Deployment")
    _replace_cert_manager(objects, bed.folder / "kserve-certificates")
    manifests.apply(bed, objects)
    configure(bed, **ingress)
    _adapt_to_kubelet(deployment["spec"]["template"]["spec"])
    manifests.apply(bed, [deployment])
    manifests.wait_for_deployments(bed, NAMESPACE)


def build_upgrade(bed: Bed) -> list[Object]:
    """Return the next release's ConfigMap, with the keys that tests set, and its Deployment."""
    objects = load("next/kserve.yaml")
    stored = json.loads(bed.kubectl("get", *_CONFIG, "-o=json"))["data"]
    (config,) = (obj for obj in objects if obj["metadata"]["name"] == _CONFIG[1])
    config["data"] |= {key: stored[key] for key in _EDITED_KEYS if key in stored}
    (deployment,) = _take(objects, "Deployment")
    _adapt_to_kubelet(deployment["spec"]["template"]["spec"])
    # The managers elect no leader here, so the new one must not start beside the old one.
    deployment["spec"]["strategy"] = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
    return [config, deployment]


def upgrade(bed: Bed) -> None:
    """Replace the installed release with the next. The webhook keeps its certificate."""
    versions.record("KServe, upgraded", versions.describe_program(find_folder() / "next/manager"))
    objects, changed = load("next/kserve.yaml"), build_upgrade(bed)
    manifests.apply(bed, _take(objects, "CustomResourceDefinition"))
    for kind in ("Issuer", "Certificate", "Deployment"):
        _take(objects, kind)
    authority = bed.kubectl("get", *_AUTHORITY).split()[0]
    for webhook in (webhook for obj in objects for webhook in obj.get("webhooks", ())):
        webhook["clientConfig"]["caBundle"] = authority
    others = (obj for obj in objects if obj["metadata"]["name"] != _CONFIG[1])
    manifests.apply(bed, [*others, *changed])
    manifests.wait_for_deployments(bed, NAMESPACE)


def configure(bed: Bed, **ingress: Any) -> None:
    """Change `ingress` settings, which KServe reads at each reconcile."""
    _update_key(bed, "ingress", ingress)


def set_default_mode(bed: Bed, mode: str) -> None:
    """Set the deployment mode of the services that name none."""
    _update_key(bed, "deploy", {"defaultDeploymentMode": mode})


def forward_headers(bed: Bed, *names: str) -> None:
    """Have the routers of graphs copy these headers into their calls."""
    _update_key(bed, "router", {"headers": {"propagate": names}})


def _update_key(bed: Bed, key: str, fields: Object) -> None:
    stored = json.loads(bed.kubectl("get", *_CONFIG, f"-o=jsonpath={{.data.{key}}}"))
    patch = {"data": {key: json.dumps(stored | fields)}}
    bed.kubectl("patch", *_CONFIG, "--type=merge", "-p", json.dumps(patch))


def keep_off_pods(bed: Bed, annotation: str) -> None:
    """Keep KServe from copying an annotation to the pods, which an edit of it would replace."""
    stored = json.loads(
        bed.kubectl("get", *_CONFIG, "-o=jsonpath={.data.inferenceService}") or "{}"
    )
    stored.setdefault("serviceAnnotationDisallowedList", []).append(annotation)
    patch = {"data": {"inferenceService": json.dumps(stored)}}
    bed.kubectl("patch", *_CONFIG, "--type=merge", "-p", json.dumps(patch))


def load(name: str) -> list[Object]:
    """Return the objects in a file of the tester's folder."""
    text = (find_folder() / name).read_text("utf-8")
    return list(filter(None, yaml.load_all(text, yaml.CSafeLoader)))


def _take(objects: list[Object], kind: str) -> list[Object]:
    """Remove the objects of a kind from the list, and return them."""
    taken = [obj for obj in objects if obj["kind"] == kind]
    objects[:] = [obj for obj in objects if obj["kind"] != kind]
    return taken


def _replace_cert_manager(objects: list[Object], folder: Path) -> None:
    """Issue the webhook's certificate and inject its CA."""
    _take(objects, "Issuer")
    (request,) = _take(objects, "Certificate")
    folder.mkdir()
    authority = certificates.Authority(folder)
    pair = authority.issue("webhook", hosts=tuple(request["spec"]["dnsNames"]))
    for obj in objects:
        for webhook in obj.get("webhooks", ()):
            webhook["clientConfig"]["caBundle"] = _encode(authority.certificate)
    metadata = {"name": request["spec"]["secretName"], "namespace": NAMESPACE}
    data = {"tls.crt": _encode(pair.certificate), "tls.key": _encode(pair.key)}
    objects.append({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data})


def _encode(path: Path) -> str:
    return base64.b64encode(path.read_bytes()).decode()


def _adapt_to_kubelet(pod: Object) -> None:
    """Run only the manager, as a local program that a busy machine does not restart."""
    (manager,) = (item for item in pod["containers"] if item["name"] == "manager")
    pod["containers"] = [manager]
    del manager["command"], manager["livenessProbe"]
    manager["args"].remove("--leader-elect")
    manager["readinessProbe"]["initialDelaySeconds"] = 5
    # Pods share the host's files, so a volume below /tmp could hide those of the cluster.
    manager["env"].append({"name": "TMPDIR", "value": "/var/tmp"})
    for mount in manager["volumeMounts"]:
        mount["mountPath"] = mount["mountPath"].replace("/tmp/", "/var/tmp/")
