"""The valid field names of Knative's kinds, as its newest release declares them.

The levels at which admission already refuses unknown fields are open here, so that a field is
reported once.
"""

from functools import cache

from ingressctl.api.formats.field_types import MAP, split_type
from ingressctl.api.knative import upstream
from ingressctl.api.refs import Kind
from ingressctl.api.schemas.unknown_fields import METADATA, UNCHECKED, FieldTree, build_object_tree

_KINDS_BY_GROUP = {
    "serving.knative.dev": ("Configuration", "DomainMapping", "Revision", "Route", "Service"),
    "autoscaling.internal.knative.dev": ("Metric", "PodAutoscaler"),
    "networking.internal.knative.dev": ("Certificate", "ClusterDomainClaim", "ServerlessService"),
}
KINDS = tuple((group, kind) for group, kinds in _KINDS_BY_GROUP.items() for kind in kinds)
"""All kinds except KIngress, whose source checks its fields."""

_CONTAINER = "Revision.spec.containers"
_PROBE = f"{_CONTAINER}.livenessProbe"
_CHECKED_BY_ADMISSION = frozenset(
    (
        *(f"{kind}.spec" for kind in _KINDS_BY_GROUP["serving.knative.dev"]),
        *("Configuration.spec.template", "Route.spec.traffic", "Revision.spec.volumes"),
        *("DomainMapping.spec.ref", "DomainMapping.spec.tls", _CONTAINER, _PROBE),
        *(f"{_PROBE}.{name}" for name in ("exec", "grpc", "httpGet", "tcpSocket")),
        *(f"{_CONTAINER}.{name}" for name in ("env", "env.valueFrom", "ports", "resources")),
        *(f"{_CONTAINER}.{name}" for name in ("securityContext", "volumeMounts")),
    )
)


def get_tree(kind: Kind) -> FieldTree | None:
    """Return the known fields of one of `KINDS`, or None for another kind."""
    return build_tree(kind[1]) if kind in KINDS else None


def build_tree(kind: str) -> FieldTree:
    """Return the known fields of a kind, by its name."""
    return build_object_tree(_build_level(f"{kind}.spec"))


@cache
def _build_level(type_name: str) -> FieldTree:
    if type_name.startswith(MAP):
        return FieldTree(frozenset(), {}, _build_level(type_name.removeprefix(MAP)))
    _, name = split_type(type_name)
    fields = upstream.load_types().get(name)
    if not fields:
        return UNCHECKED
    # The CRDs leave the content of initContainers and metadata open.
    if "initContainers" in fields:
        fields = {**fields, "initContainers": _CONTAINER}
    children = {
        field: METADATA if field == "metadata" else _build_level(inner)
        for field, inner in fields.items()
    }
    is_open = name in _CHECKED_BY_ADMISSION
    return FieldTree(frozenset(() if is_open else fields), children, is_open=is_open)
