"""Validate the serving container, sidecars and init containers of a revision."""

import re
from collections.abc import Iterator, Sequence

from ingressctl.api.formats import quantities
from ingressctl.api.knative import upstream
from ingressctl.api.knative.admission import fields, probes
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.serving_config import Features
from ingressctl.api.refusals import FieldError

_PATH = "Revision.spec.containers"
_INIT_FLAG = "kubernetes.podspec-init-containers"
_PROBING_FLAG = "multi-container-probing"
_CAPABILITIES_FLAG = "kubernetes.containerspec-addcapabilities"
_ENV_GATES = dict.fromkeys(("fieldRef", "resourceFieldRef"), "kubernetes.podspec-fieldref")
_RESERVED_ENV = frozenset({"K_SERVICE", "K_CONFIGURATION", "K_REVISION"})
_RESERVED_PORTS = frozenset({8008, 8012, 8013, 8022, 9090, 9091})
_MAX_PORT = 65535
_IMAGE = re.compile(
    r"([^\s/@]+/)?[a-z0-9_./-]{1,255}(:[\w.-]{0,128})?(@sha256:[0-9a-f]{64})?", re.ASCII
)
_PLACEHOLDER_IMAGE = "ko://"
"""The prefix of an import path that ko replaces with an image before the manifest is applied."""


def validate(pod: Node, features: Features) -> Iterator[FieldError]:
    """Validate all containers of a pod spec, except for their volume mounts."""
    containers, init = pod.list_children("containers"), pod.list_children("initContainers")
    if not containers:
        yield pod.refuse_absence("containers", "add a container with an image")
    if len(containers) > 1 and not features.is_enabled("multi-container"):
        message = f"multi-container is off, but found {len(containers)} containers"
        yield pod.refuse("containers", message, fields.suggest_flag("multi-container"))
    if init and not features.is_enabled(_INIT_FLAG):
        yield pod.refuse_field("initContainers", fields.suggest_flag(_INIT_FLAG))
    yield from _validate_names((*containers, *init))
    yield from _validate_port_count(pod, containers)
    for container in containers:
        if len(containers) == 1 or container.list_children("ports"):
            yield from _validate_serving(container)
        else:
            yield from _validate_sidecar(container, features)
    for container in init:
        for key in filter(container.has, probes.PROBES):
            yield container.refuse(key, "field not allowed in an init container", "remove it")
    for container in (*containers, *init):
        yield from _validate_common(container, features)


def validate_startup_probes(pod: Node, features: Features) -> Iterator[FieldError]:
    """Validate the startup probes, which follow the rules of liveness probes."""
    containers = pod.list_children("containers")
    for container in (item for item in containers if item.has("startupProbe")):
        probe, ports = container.get_child("startupProbe"), container.list_children("ports")
        if len(containers) == 1 or ports:
            port_name = ports[0].get_text("name") if ports else ""
            yield from probes.validate_handler(probe, port_name or "http")
        elif features.is_enabled(_PROBING_FLAG):
            yield from probes.validate_handler(probe, None)
        else:
            yield container.refuse_field("startupProbe", fields.suggest_flag(_PROBING_FLAG))


def _validate_names(containers: Sequence[Node]) -> Iterator[FieldError]:
    seen: set[str] = set()
    for container in containers:
        name = container.get_text("name")
        if name == "queue-proxy":
            yield container.refuse("name", f'"{name}" is a reserved container name', "rename it")
        elif name and name in seen:
            yield container.refuse("name", f'duplicate container name "{name}"', "rename it")
        seen.add(name)


def _validate_port_count(pod: Node, containers: Sequence[Node]) -> Iterator[FieldError]:
    ports = [port for container in containers for port in container.list_children("ports")]
    remedy = "declare one port, on the container that receives requests"
    if len(ports) > 1:
        yield ports[1].refuse("", "more than one container port is set", remedy)
    elif not ports and len(containers) > 1:
        yield pod.refuse("containers", fields.format_absence("ports"), remedy)


def _validate_serving(container: Node) -> Iterator[FieldError]:
    port = next(iter(container.list_children("ports")), Node({}))
    yield from fields.check_choice(port, "protocol", "TCP")
    if (name := port.get_text("name")) not in ("", "http1", "h2c"):
        remedy = "use h2c for gRPC and HTTP/2, or http1 or no name for HTTP/1"
        yield port.refuse("name", f"Port name {name} is not allowed", remedy)
    yield from probes.validate(container, port_name=port.get_text("name") or "http")
    for variable in container.list_children("env"):
        if variable.get_text("name") == "PORT":
            yield _refuse_variable(variable, "remove it; Knative sets it from containerPort")


def _validate_sidecar(container: Node, features: Features) -> Iterator[FieldError]:
    if features.is_enabled(_PROBING_FLAG):
        yield from probes.validate(container, port_name=None)
        return
    for key in filter(container.has, ("livenessProbe", "readinessProbe")):
        yield container.refuse_field(key, fields.suggest_flag(_PROBING_FLAG))


def _validate_common(container: Node, features: Features) -> Iterator[FieldError]:
    yield from fields.check_fields(container, upstream.list_fields(_PATH))
    yield from fields.require(container, "image")
    image = container.get_text("image")
    if image and not (image.startswith(_PLACEHOLDER_IMAGE) or _IMAGE.fullmatch(image)):
        remedy = "use REGISTRY/REPOSITORY:TAG, with the repository in lower case"
        yield container.refuse("image", f"Failed to parse image reference {image!r}", remedy)
    for port in container.list_children("ports"):
        yield from _validate_port(port)
    yield from _validate_environment(container, features)
    yield from _validate_resources(container.get_child("resources"))
    yield from _validate_security_context(container.get_child("securityContext"), features)
    yield from fields.check_choice(
        container, "terminationMessagePolicy", "File", "FallbackToLogsOnError"
    )


def _validate_port(port: Node) -> Iterator[FieldError]:
    yield from fields.check_fields(port, upstream.list_fields(f"{_PATH}.ports"))
    yield from fields.check_range(port, "containerPort", 0, _MAX_PORT)
    if port.get_number("containerPort") in _RESERVED_PORTS:
        yield port.refuse_value("containerPort", "use another port; the queue-proxy needs this one")


def _validate_resources(resources: Node) -> Iterator[FieldError]:
    sides = ("limits", "requests")
    yield from fields.check_fields(resources, sides)
    for amounts in map(resources.get_child, sides):
        for name in filter(amounts.has, amounts.data):
            if quantities.parse_quantity(amounts.data[name]) is None:
                yield amounts.refuse_value(name, "use a quantity such as 100m or 256Mi")


def _validate_environment(container: Node, features: Features) -> Iterator[FieldError]:
    for variable in container.list_children("env"):
        yield from fields.check_fields(variable, upstream.list_fields(f"{_PATH}.env"))
        yield from fields.require(variable, "name")
        if variable.get_text("name") in _RESERVED_ENV:
            yield _refuse_variable(variable, "remove it; Knative sets it")
        source = variable.get_child("valueFrom")
        yield from fields.check_fields(source, upstream.list_fields(f"{_PATH}.env.valueFrom"))
        yield from fields.check_gates(source, _ENV_GATES, features)
    for source in container.list_children("envFrom"):
        yield from fields.require_one_of(source, "configMapRef", "secretRef")


def _refuse_variable(variable: Node, remedy: str) -> FieldError:
    message = f'"{variable.get_text("name")}" is a reserved environment variable'
    return variable.refuse("name", message, remedy)


def _validate_security_context(context: Node, features: Features) -> Iterator[FieldError]:
    # `privileged` may only be false, which counts as unset.
    yield from fields.check_fields(
        context, upstream.list_fields(f"{_PATH}.securityContext") - {"privileged"}
    )
    yield from fields.check_range(context, "runAsUser", 0)
    yield from fields.check_range(context, "runAsGroup", 0)
    capabilities = context.get_child("capabilities")
    added = capabilities.data.get("add")
    is_default = features.has_secure_defaults and added == ["NET_BIND_SERVICE"]
    if added and not (is_default or features.is_enabled(_CAPABILITIES_FLAG)):
        yield capabilities.refuse_field("add", fields.suggest_flag(_CAPABILITIES_FLAG))
