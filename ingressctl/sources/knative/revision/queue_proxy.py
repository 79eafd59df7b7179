"""Build the container of Knative's queue-proxy sidecar, as Knative Serving 1.21.1 does.

Later images only add optional variables for TLS between pods, which ingressctl does not support.

Even the order of JSON fields is Knative's, so that handing a cluster back restarts no pod.
"""

import json
from collections.abc import Mapping
from typing import Any

from ingressctl.api.knative import deployment_config, keys, ports
from ingressctl.api.refs import Raw, controller_of
from ingressctl.sources.knative.revision import queue_resources
from ingressctl.sources.knative.revision.config import RevisionConfig
from ingressctl.sources.knative.revision.view import Revision

NAME = "queue-proxy"
NETWORK_HANDLERS = ("httpGet", "tcpSocket", "grpc")
"""The kinds of readiness probe that the queue-proxy runs in place of the kubelet."""

_LOOPBACK = "127.0.0.1"
_PROBE_TIMING = (
    "initialDelaySeconds",
    "timeoutSeconds",
    "periodSeconds",
    "successThreshold",
    "failureThreshold",
    "terminationGracePeriodSeconds",
)
_GO_ESCAPES = {ord(char): f"\\u{ord(char):04x}" for char in "<>&\u2028\u2029"}
_SECURITY_CONTEXT = {
    "allowPrivilegeEscalation": False,
    "readOnlyRootFilesystem": True,
    "runAsNonRoot": True,
    "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"},
}


def build(revision: Revision, config: RevisionConfig) -> Raw:
    """Return the container, without its volume mounts."""
    port = ports.get_serving_port(revision.protocol)
    is_profiled = config.observability["runtime"]["profiling"] == "enabled"
    named_ports = {
        **ports.METRICS,
        **({"profiling-port": ports.PROFILING} if is_profiled else {}),
        "queue-port": port,
        "https-port": ports.HTTPS,
    }
    probe = {"port": port, "httpHeaders": [{"name": "K-Network-Probe", "value": "queue"}]}
    return {
        "name": NAME,
        "image": config.deployment.queue_image or deployment_config.DEFAULT_IMAGE,
        "ports": [build_port(name, number) for name, number in named_ports.items()],
        "env": build_env(_list_variables(revision, config)),
        "resources": queue_resources.build(revision, config),
        "readinessProbe": {"httpGet": probe, **_get_timing(_get_user_probe(revision))},
        "securityContext": _SECURITY_CONTEXT,
    }


def build_port(name: str, number: int) -> Raw:
    """Return an entry of a container's `ports`."""
    return {"name": name, "containerPort": number, "protocol": "TCP"}


def build_env(variables: Mapping[str, str | Raw]) -> list[Raw]:
    """Return a container's `env`. Each value is a string or the result of `refer_to_field`."""
    entries: list[Raw] = []
    for name, value in variables.items():
        field = "value" if isinstance(value, str) else "valueFrom"
        entries.append({"name": name, field: value} if value else {"name": name})
    return entries


def refer_to_field(path: str) -> Raw:
    """Return a reference to a field of the pod."""
    return {"fieldRef": {"apiVersion": "v1", "fieldPath": path}}


def _list_variables(revision: Revision, config: RevisionConfig) -> dict[str, str | Raw]:
    spec, owner = revision.spec, controller_of(revision.obj) or {}
    probes_all = config.features.is_enabled("multi-container-probing")
    probes = _list_probes(revision)
    return {
        "SERVING_NAMESPACE": revision.namespace,
        "SERVING_SERVICE": revision.labels.get(keys.SERVICE, ""),
        "SERVING_CONFIGURATION": owner["name"] if owner.get("kind") == "Configuration" else "",
        "SERVING_REVISION": revision.name,
        "QUEUE_SERVING_PORT": str(ports.get_serving_port(revision.protocol)),
        "QUEUE_SERVING_TLS_PORT": str(ports.HTTPS),
        "CONTAINER_CONCURRENCY": str(spec.get("containerConcurrency") or 0),
        "REVISION_TIMEOUT_SECONDS": str(spec.get("timeoutSeconds") or 0),
        "REVISION_RESPONSE_START_TIMEOUT_SECONDS": str(
            spec.get("responseStartTimeoutSeconds") or 0
        ),
        "REVISION_IDLE_TIMEOUT_SECONDS": str(spec.get("idleTimeoutSeconds") or 0),
        "SERVING_POD": refer_to_field("metadata.name"),
        "SERVING_POD_IP": refer_to_field("status.podIP"),
        "SERVING_LOGGING_CONFIG": config.logger_config,
        "SERVING_LOGGING_LEVEL": config.log_level,
        "USER_PORT": str(revision.port),
        "SYSTEM_NAMESPACE": config.namespace,
        "SERVING_READINESS_PROBE": _encode(probes if probes_all else probes[0]),
        "HOST_IP": refer_to_field("status.hostIP"),
        "ENABLE_HTTP2_AUTO_DETECTION": _encode(config.features.is_enabled("autodetect-http2")),
        "ENABLE_HTTP_FULL_DUPLEX": _encode(revision.is_opted_in("http-full-duplex")),
        "ROOT_CA": config.deployment.root_ca,
        "ENABLE_MULTI_CONTAINER_PROBES": _encode(probes_all),
        "OBSERVABILITY_CONFIG": _encode(config.observability),
    }


def _get_user_probe(revision: Revision) -> Raw:
    probe: Raw = revision.serving_container.get("readinessProbe") or {"successThreshold": 1}
    return probe


def _list_probes(revision: Revision) -> list[Raw]:
    """Return the probe of the serving container, then the network probes of the others."""
    others = (
        container.get("readinessProbe") or {}
        for container in revision.containers
        if container is not revision.serving_container
    )
    probes = (_get_user_probe(revision), *filter(is_network_probe, others))
    return [_aim_at_loopback(probe, revision.port) for probe in probes]


def is_network_probe(probe: Raw) -> bool:
    """Return whether a probe connects to the container, as opposed to running a command."""
    return any(probe.get(handler) is not None for handler in NETWORK_HANDLERS)


def _aim_at_loopback(probe: Raw, default_port: int) -> Raw:
    """Complete a probe for the queue-proxy, which replaces a command with a TCP check."""
    kind = next((name for name in NETWORK_HANDLERS if probe.get(name) is not None), "tcpSocket")
    given = probe.get(kind) or {}
    port = given.get("port") if isinstance(given.get("port"), int) else 0
    handler: dict[str, Any] = {"port": port or default_port}
    if kind == "grpc":
        handler["service"] = given.get("service")
    else:
        handler["host"] = _LOOPBACK
    if kind == "httpGet":
        headers = [
            {"name": header.get("name"), "value": header.get("value") or ""}
            for header in given.get("httpHeaders") or ()
        ]
        fields = {"path": given.get("path"), **handler, "scheme": given.get("scheme") or "HTTP"}
        handler = {key: value for key, value in {**fields, "httpHeaders": headers}.items() if value}
    if probe.get("periodSeconds") and not probe.get("timeoutSeconds"):
        probe = {**probe, "timeoutSeconds": 1}
    return {kind: handler, **_get_timing(probe)}


def _get_timing(probe: Raw) -> Raw:
    return {key: probe[key] for key in _PROBE_TIMING if probe.get(key)}


def _encode(value: object) -> str:
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False).translate(_GO_ESCAPES)
