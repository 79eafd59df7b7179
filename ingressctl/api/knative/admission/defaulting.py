"""Fill in the defaults of a Service, Configuration, Revision, Route or DomainMapping."""

import itertools
from collections.abc import Sequence
from typing import Any

from ingressctl.api.formats import quantities
from ingressctl.api.formats.go import gotemplate
from ingressctl.api.knative import names
from ingressctl.api.knative.admission import probes, volumes
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.serving_config import Defaults, Features
from ingressctl.api.refs import Raw

_FIRST_UNPRIVILEGED_PORT = 1024


def default(obj: Raw, *, old: Raw | None, defaults: Defaults, features: Features) -> Raw:
    """Return a defaulted copy for a create, or an update of `old`. Raises WrongTypeError."""
    root, kind = Node(_copy_for_editing(obj)), obj["kind"]
    revision = _find_revision_spec(root, None if old is None else Node(dict(old)))
    if revision is not None:
        _default_revision(revision, root.get_child("metadata"), defaults, features)
        if old is None and defaults.enable_service_links is not None:
            revision.set_default("enableServiceLinks", defaults.enable_service_links)
    spec = root.get_child("spec")
    _default_traffic(spec, is_service=kind == "Service")
    if kind == "DomainMapping" and not spec.get_child("ref").get_text("namespace"):
        spec.get_child("ref").data["namespace"] = root.get_child("metadata").get_text("namespace")
    return root.data


def default_service_traffic(spec: Raw) -> list[Raw]:
    """Return a defaulted copy of the traffic targets in a Service's spec."""
    node = Node({"traffic": _copy(spec.get("traffic"))}, "spec")
    _default_traffic(node, is_service=True)
    return list(node.data["traffic"])


def resolve_timeouts(revision_spec: Raw, defaults: Defaults) -> tuple[int, int]:
    """Return the seconds that a revision allows for a request, and for the start of a response."""
    fields = ("timeoutSeconds", "responseStartTimeoutSeconds")
    node = Node({key: revision_spec[key] for key in fields if type(revision_spec.get(key)) is int})
    _default_timeouts(node, defaults)
    return node.data[fields[0]], node.data.get(fields[1], 0)


def keeps_revision_name(root: Node, old: Node) -> bool:
    """Return whether the templates of both versions name the same revision."""
    name, old_name = (
        node.get_child("spec").get_child("template").get_child("metadata").get_text("name")
        for node in (root, old)
    )
    return bool(name) and name == old_name


def _copy_for_editing(obj: Raw) -> dict[str, Any]:
    """Copy the spec and the metadata, so that defaults can be set in place.

    The status and managedFields are shared, since they get no defaults and have no limits.
    """
    copied = {key: _copy(item) if key == "spec" else item for key, item in obj.items()}
    if isinstance(metadata := obj.get("metadata"), dict):
        copied["metadata"] = {
            key: item if key == "managedFields" else _copy(item) for key, item in metadata.items()
        }
    return copied


def _copy(value: Any) -> Any:
    """Copy a document. Unlike deepcopy, this separates the nodes that a YAML alias shares."""
    if isinstance(value, dict):
        return {key: _copy(item) for key, item in value.items()}
    return [_copy(item) for item in value] if isinstance(value, list) else value


def _find_revision_spec(root: Node, old: Node | None) -> Node | None:
    """Return the revision spec to default. An existing revision must not get newer defaults."""
    kind = root.get_text("kind")
    if kind == "Revision" and old is None:
        return root.ensure_child("spec")
    if kind in ("Service", "Configuration") and not (old and keeps_revision_name(root, old)):
        return root.ensure_child("spec").ensure_child("template").ensure_child("spec")
    return None


def _default_traffic(spec: Node, *, is_service: bool) -> None:
    if is_service and not spec.list_children("traffic"):
        spec.data["traffic"] = [{"percent": 100}]
    for target in spec.list_children("traffic"):
        target.set_default("latestRevision", not target.get_text("revisionName"))
        target.set_default("percent", 0)


def _default_revision(spec: Node, parent: Node, defaults: Defaults, features: Features) -> None:
    _default_timeouts(spec, defaults)
    spec.set_default("containerConcurrency", defaults.concurrency)
    containers, init = spec.list_children("containers"), spec.list_children("initContainers")
    taken = {container.get_text("name") for container in (*containers, *init)}
    _name_containers(containers, _render_name(defaults.container_name, parent), taken)
    _name_containers(init, _render_name(defaults.init_container_name, parent), taken)
    for container in containers:
        _default_resources(container, defaults)
        is_serving = len(containers) == 1 or bool(container.list_children("ports"))
        probes.default(container, is_serving=is_serving)
        volumes.default_mounts(container, spec)
    for container in (*containers, *init):
        _canonicalize_resources(container)
        if features.has_secure_defaults:
            _default_security_context(container, spec.get_child("securityContext"), features)


def _default_timeouts(spec: Node, defaults: Defaults) -> None:
    timeout = spec.data["timeoutSeconds"] = spec.get_number("timeoutSeconds") or defaults.timeout
    if 0 < defaults.idle_timeout < timeout:
        spec.set_default("idleTimeoutSeconds", defaults.idle_timeout)
    if 0 < defaults.response_start_timeout < timeout:
        spec.set_default("responseStartTimeoutSeconds", defaults.response_start_timeout)


def _render_name(template: gotemplate.Template, parent: Node) -> str:
    values: dict[str, gotemplate.Value] = {
        "Name": parent.get_text("name"),
        "Namespace": parent.get_text("namespace"),
        "GenerateName": parent.get_text("generateName"),
        "Labels": parent.get_strings("labels"),
        "Annotations": parent.get_strings("annotations"),
    }
    try:
        return template.render(values)
    except gotemplate.TemplateError:
        return ""  # as in Knative


def _name_containers(containers: Sequence[Node], base: str, taken: set[str]) -> None:
    numbered = (names.build_child_name(base, f"-{index}") for index in itertools.count())
    free = (name for name in numbered if name not in taken)
    for container in containers:
        if not container.get_text("name"):
            is_ambiguous = len(containers) > 1 or base in taken
            container.data["name"] = next(free) if is_ambiguous else base


def _default_resources(container: Node, defaults: Defaults) -> None:
    for side, resources in defaults.resources.items():
        for name, quantity in resources.items():
            container.ensure_child("resources").ensure_child(side).set_default(name, quantity)


def _canonicalize_resources(container: Node) -> None:
    """Rewrite a container's limits and requests as canonical quantities.

    The CRD accepts only integers and strings, so `cpu: 0.5` must become 500m.
    """
    for side in ("limits", "requests"):
        amounts = container.get_child("resources").get_child(side).data
        amounts.update({name: quantities.canonicalize(amount) for name, amount in amounts.items()})


def _default_security_context(container: Node, pod_context: Node, features: Features) -> None:
    context = container.ensure_child("securityContext")
    context.set_default("allowPrivilegeEscalation", False)
    if not pod_context.get_child("seccompProfile").get_text("type"):
        profile = context.ensure_child("seccompProfile")
        profile.data["type"] = profile.get_text("type") or "RuntimeDefault"
    capabilities = {"drop": ["ALL"]}
    ports = (port.get_number("containerPort") for port in container.list_children("ports"))
    if any(port < _FIRST_UNPRIVILEGED_PORT for port in ports):
        capabilities["add"] = ["NET_BIND_SERVICE"]
    context.set_default("capabilities", capabilities)
    if features.has_non_root_default and not pod_context.has("runAsNonRoot"):
        context.set_default("runAsNonRoot", True)
