"""Default and validate the probes of a container.

A readiness probe without periodSeconds is Knative's own: the queue-proxy repeats it rapidly.
"""

from collections.abc import Iterator

from ingressctl.api.knative import upstream
from ingressctl.api.knative.admission import fields
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.refusals import FieldError

PROBES = ("livenessProbe", "readinessProbe", "startupProbe")

_PATH = "Revision.spec.containers.livenessProbe"
_HANDLERS = ("httpGet", "tcpSocket", "exec", "grpc")
_PERIODIC_DEFAULTS = {"failureThreshold": 3, "timeoutSeconds": 1}


def default(container: Node, *, is_serving: bool) -> None:
    """Give the serving container a readiness probe, and complete the probes that exist."""
    if is_serving:
        probe = container.ensure_child("readinessProbe")
        if not any(map(probe.has, _HANDLERS)):
            probe.data["tcpSocket"] = {"port": 0}
    if container.has("readinessProbe"):
        probe = container.get_child("readinessProbe")
        periodic = _PERIODIC_DEFAULTS if probe.get_number("periodSeconds") else {}
        for key, value in {"successThreshold": 1, **periodic}.items():
            probe.data[key] = probe.get_number(key) or value
    for key in PROBES:
        if container.get_child(key).has("grpc"):
            container.get_child(key).get_child("grpc").set_default("service", "")


def validate(container: Node, *, port_name: str | None) -> Iterator[FieldError]:
    """Validate the liveness and readiness probes. `port_name` is None for a sidecar."""
    if container.has("livenessProbe"):
        yield from validate_handler(container.get_child("livenessProbe"), port_name)
    if container.has("readinessProbe"):
        yield from validate_handler(container.get_child("readinessProbe"), port_name)
        yield from _validate_timing(container.get_child("readinessProbe"))


def validate_handler(probe: Node, port_name: str | None) -> Iterator[FieldError]:
    """Validate the fields and the handler of a probe. `port_name` is None for a sidecar."""
    # The API server prunes that field before the webhook can refuse it.
    allowed = upstream.list_fields(_PATH) | {"terminationGracePeriodSeconds"}
    yield from fields.check_fields(probe, allowed)
    yield from fields.require_one_of(probe, *_HANDLERS)
    for key in _HANDLERS:
        yield from fields.check_fields(probe.get_child(key), upstream.list_fields(f"{_PATH}.{key}"))
    for handler in map(probe.get_child, filter(probe.has, ("httpGet", "tcpSocket"))):
        port = handler.data.get("port")
        if port_name is None and not port:
            yield handler.refuse_absence("port", "set the port that the sidecar listens on")
        elif port_name and isinstance(port, str) and port not in ("", port_name):
            yield handler.refuse_value("port", f"use the container's port, {port_name}, or none")


def _validate_timing(probe: Node) -> Iterator[FieldError]:
    yield from fields.check_range(probe, "periodSeconds", 0)
    yield from fields.check_range(probe, "initialDelaySeconds", 0)
    yield from fields.check_range(probe, "successThreshold", 1)
    for key in _PERIODIC_DEFAULTS:
        if probe.get_number("periodSeconds"):
            yield from fields.check_range(probe, key, 1)
        elif probe.get_number(key):
            message = f"{key} is disallowed when periodSeconds is zero"
            yield probe.refuse(key, message, f"set periodSeconds, or remove {key}")
