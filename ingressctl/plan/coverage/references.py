"""Find what an object of any kind refers to, by the conventions of Kubernetes APIs."""

import re
from collections.abc import Iterator, Mapping
from typing import Any, Literal, NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import INGRESS_CLASS_ANNOTATION, Raw, Ref, annotations_of, ref_of

Role = Literal["backend", "target", "dependency"]
"""A backend gets the object's requests, a target its settings, and it relies on a dependency."""

# Fields that hold a reference with each role, such as backendRefs, targetRef and parentRefs.
_BACKEND = re.compile(r"backend|^services?$|^to$|^delegate$|^includes$|upstream", re.IGNORECASE)
_TARGET = re.compile(r"^targetRefs?$|^targets?$")
_DEPENDENCY = re.compile(r"refs?$|^middlewares$|^parameters$|^options$", re.IGNORECASE)
_HOST_FIELDS = frozenset(
    (
        *(":authority", "authority", "externalname", "host", "hostname", "hosts", "service"),
        *("servicename", "uri", "url", "value"),
    )
)
_NAMED_KINDS = {
    "credentialName": "Secret",
    "gatewayClassName": "GatewayClass",
    "gateways": "Gateway",
    "ingressClassName": "IngressClass",
    "secretName": "Secret",
}
_DEFAULT_KINDS = {
    "backendRef": "Service",
    "backendRefs": "Service",
    "certificateRefs": "Secret",
    "endpointPickerRef": "Service",
    "parentRef": "Gateway",
    "parentRefs": "Gateway",
    "service": "Service",
    "services": "Service",
    "to": "Service",
}
_SELECTOR_FIELDS = ("selector", "podSelector", "workloadSelector", "endpointSelector")
_HOST = re.compile(r"(?:[a-z0-9]+://)?([a-z0-9-]+)(?:\.([a-z0-9-]+))?(?:[.:/].*)?")
"""Captures a Service's name and namespace in a host or URL, as in ``http://iris.lab.svc:80/v1``."""


class Reference(NamedTuple):
    """A reference by name. An empty kind or namespace stands for any."""

    role: Role
    kind: str
    namespace: str
    name: str

    def matches(self, ref: Ref) -> bool:
        """Return whether the reference may mean this object."""
        if self.name != ref.name or self.kind not in ("", ref.kind):
            return False
        if self.namespace and ref.namespace:
            return self.namespace == ref.namespace
        return True

    def __str__(self) -> str:
        name = f"{self.namespace}/{self.name}" if self.namespace else self.name
        return f"{self.kind} {name}".strip()


def list_references(obj: Raw) -> list[Reference]:
    """Return the references in an object's spec and annotations."""
    namespace = ref_of(obj).namespace
    found = list(_iter_references(obj.get("spec"), "", namespace))
    for key, text in annotations_of(obj).items():
        if key == INGRESS_CLASS_ANNOTATION:
            found.append(Reference("dependency", "IngressClass", "", text))
        elif key.startswith(keys.PREFIX) or key.endswith("secret"):
            found.append(Reference("dependency", "", namespace, text))
    return found


def get_selector(obj: Raw) -> Mapping[str, str] | None:
    """Return the labels that an object selects pods by, or None if it has no selector.

    An expression counts as its key with an empty value.
    """
    spec = get_mapping(obj, "spec")
    field = next((name for name in _SELECTOR_FIELDS if name in spec), "")
    if not field:
        return None
    selector = get_mapping(spec, field)
    labels = {
        **selector,
        **get_mapping(selector, "matchLabels"),
        **get_mapping(selector, "labels"),
        **{get_text(item, "key"): "" for item in get_list(selector, "matchExpressions")},
    }
    return {str(key): text for key, text in labels.items() if isinstance(text, str)}


def _iter_references(value: Any, field: str, namespace: str) -> Iterator[Reference]:
    """Yield the references in a value, which `field` holds in an object of `namespace`."""
    if isinstance(value, list):
        for item in value:
            yield from _iter_references(item, field, namespace)
    elif isinstance(value, dict):
        if (name := get_text(value, "name")) and (role := _get_role(field)):
            kind = get_text(value, "kind") or _DEFAULT_KINDS.get(field, "")
            is_class = kind.endswith("Class")
            own = get_text(value, "namespace") or namespace
            yield Reference(role, kind, "" if is_class else own, name)
        for key, item in value.items():
            # An LLMInferenceService lists its parents in gateway.refs.
            inner = "parentRefs" if (field, key) == ("gateway", "refs") else str(key)
            yield from _iter_references(item, inner, namespace)
    elif isinstance(value, str):
        yield from _parse_text(value, field, namespace)


def _get_role(field: str) -> Role | None:
    if _TARGET.search(field):
        return "target"
    if _BACKEND.search(field):
        return "backend"
    return "dependency" if _DEPENDENCY.search(field) else None


def _parse_text(text: str, field: str, namespace: str) -> Iterator[Reference]:
    """Yield the reference in a string field, such as ``secretName: tls`` or ``host: iris.lab``."""
    if (kind := _NAMED_KINDS.get(field)) and text != "mesh":
        scope, _, name = text.rpartition("/")
        if kind == "Gateway" and not scope and "." in name:  # Istio's older NAME.NAMESPACE
            name, scope, _ = service_hosts.split(name)
        # A gateway reads certificates from the namespace of its pods.
        own = "" if kind.endswith("Class") or field == "credentialName" else namespace
        yield Reference("dependency", kind, scope or own, name)
    elif field.lower() in _HOST_FIELDS and (host := _HOST.fullmatch(text)):
        yield Reference("backend", "", host[2] or namespace, host[1])
