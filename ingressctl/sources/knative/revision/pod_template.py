"""Build a Revision's pod template: the user's containers, followed by the queue-proxy."""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.knative import keys, ports
from ingressctl.api.refs import Raw
from ingressctl.sources.knative.revision import queue_proxy
from ingressctl.sources.knative.revision.config import RevisionConfig
from ingressctl.sources.knative.revision.queue_proxy import build_env, refer_to_field
from ingressctl.sources.knative.revision.view import Revision

_DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container"
_REVISION_FIELDS = frozenset(
    {"containerConcurrency", "timeoutSeconds", "responseStartTimeoutSeconds", "idleTimeoutSeconds"}
)
"""The fields of a Revision's spec that are not part of a pod spec."""
_WAIT_FOR_DRAIN = {"preStop": {"httpGet": {"port": ports.ADMIN, "path": "/wait-for-drain"}}}
_LOG_VOLUME = "knative-var-log"
_TOKEN_SECONDS = 3600


def build(revision: Revision, config: RevisionConfig, digests: Mapping[str, str]) -> Raw:
    """Return the template. `digests` are the resolved images by container name."""
    annotations = dict(revision.pod_annotations)
    if name := revision.serving_container.get("name"):
        annotations[_DEFAULT_CONTAINER] = name
    metadata = {"labels": revision.child_labels, "annotations": annotations}
    return {"metadata": metadata, "spec": _build_spec(revision, config, digests)}


def _build_spec(revision: Revision, config: RevisionConfig, digests: Mapping[str, str]) -> Raw:
    containers = [
        _adapt_container(
            _pin(item, digests), revision, is_serving=item is revision.serving_container
        )
        for item in revision.containers
    ]
    sidecar = dict(queue_proxy.build(revision, config))
    spec = {key: value for key, value in revision.spec.items() if key not in _REVISION_FIELDS}
    spec["containers"] = [*containers, sidecar]
    if revision.init_containers:
        spec["initContainers"] = [_pin(item, digests) for item in revision.init_containers]
    for volume, mount in _list_sidecar_volumes(revision, config):
        _append(spec, "volumes", volume)
        _append(sidecar, "volumeMounts", {"name": volume["name"], **mount})
    if config.observability.get("EnableVarLogCollection"):
        _append(spec, "volumes", {"name": _LOG_VOLUME, "emptyDir": {}})
        for container in containers:
            _mount_log_volume(container)
    if timeout := revision.spec.get("timeoutSeconds"):
        spec["terminationGracePeriodSeconds"] = timeout
    if runtime_class := config.deployment.select_runtime_class(revision.labels):
        spec.setdefault("runtimeClassName", runtime_class)
    if config.deployment.spreads_pods:
        spec.setdefault("affinity", _build_anti_affinity(revision.name))
    return spec


def _pin(container: Raw, digests: Mapping[str, str]) -> dict[str, Any]:
    digest = digests.get(container.get("name") or "")
    return {**container, "image": digest} if digest else dict(container)


def _adapt_container(
    container: dict[str, Any], revision: Revision, *, is_serving: bool
) -> dict[str, Any]:
    """Make a copy of a user's container work behind the queue-proxy."""
    if is_serving:
        container["ports"] = [queue_proxy.build_port("user-port", revision.port)]
        _append(container, "env", *build_env({"PORT": str(revision.port)}))
        _set_probe_ports(container, revision.port)
    identity = {
        "K_REVISION": revision.name,
        "K_CONFIGURATION": revision.labels.get(keys.CONFIGURATION, ""),
        "K_SERVICE": revision.labels.get(keys.SERVICE, ""),
    }
    _append(container, "env", *build_env(identity))
    container["lifecycle"] = _WAIT_FOR_DRAIN
    container.setdefault("terminationMessagePolicy", "FallbackToLogsOnError")
    if queue_proxy.is_network_probe(container.get("readinessProbe") or {}):
        del container["readinessProbe"]
    return {key: value for key, value in container.items() if key not in ("stdin", "tty")}


def _set_probe_ports(container: dict[str, Any], port: int) -> None:
    """Give the serving port to the kubelet's probes that lack a port number.

    A port name cannot be kept, because the container's port is renamed.
    """
    for field in ("livenessProbe", "startupProbe"):
        probe = container.get(field) or {}
        for kind in queue_proxy.NETWORK_HANDLERS:
            handler = probe.get(kind)
            if handler is not None and not (
                isinstance(handler.get("port"), int) and handler["port"]
            ):
                container[field] = {**probe, kind: {**handler, "port": port}}


def _list_sidecar_volumes(revision: Revision, config: RevisionConfig) -> Iterator[tuple[Raw, Raw]]:
    """Yield the optional volumes of the queue-proxy, each with its mount."""
    flag, features = "queueproxy.mount-podinfo", config.features
    if features.is_enabled(flag) or (
        features.is_allowed(flag) and revision.is_opted_in("queueproxy-podinfo")
    ):
        items = [{"path": "annotations", **refer_to_field("metadata.annotations")}]
        volume = {"name": "pod-info", "downwardAPI": {"items": items}}
        yield volume, {"mountPath": "/etc/podinfo", "readOnly": True}
    if audiences := config.deployment.token_audiences:
        tokens = [
            {
                "serviceAccountToken": {
                    "audience": name,
                    "path": name,
                    "expirationSeconds": _TOKEN_SECONDS,
                }
            }
            for name in audiences
        ]
        volume = {"name": "knative-token-volume", "projected": {"sources": tokens}}
        yield volume, {"mountPath": "/var/run/secrets/tokens"}


def _mount_log_volume(container: dict[str, Any]) -> None:
    path = f"$(K_INTERNAL_POD_NAMESPACE)_$(K_INTERNAL_POD_NAME)_{container.get('name')}"
    mount = {"name": _LOG_VOLUME, "mountPath": "/var/log", "subPathExpr": path}
    variables = {
        "K_INTERNAL_POD_NAME": refer_to_field("metadata.name"),
        "K_INTERNAL_POD_NAMESPACE": refer_to_field("metadata.namespace"),
    }
    _append(container, "volumeMounts", mount)
    _append(container, "env", *build_env(variables))


def _build_anti_affinity(name: str) -> Raw:
    term = {
        "topologyKey": "kubernetes.io/hostname",
        "labelSelector": {"matchLabels": {keys.REVISION: name}},
    }
    preferred = [{"weight": 100, "podAffinityTerm": term}]
    return {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": preferred}}


def _append(parent: dict[str, Any], field: str, *items: Raw) -> None:
    """Extend a list without modifying the one that the Revision holds."""
    parent[field] = [*(parent.get(field) or ()), *items]
