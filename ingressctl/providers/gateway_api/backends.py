"""Resolve and validate the backendRefs of an HTTPRoute or GRPCRoute rule.

A backend returns 500 for its share of requests if its Service or port is missing, or if it is in
another namespace without a ReferenceGrant. Offline input often has no Services, so one counts as
missing only if its namespace has others. The same goes for InferencePools.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.refs import Raw, Ref, is_alias
from ingressctl.core.kinds import HTTP_ROUTE, POOLS, REFERENCE_GRANT, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import External, Service, Target, WeightedBackend
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import InvalidBackend

INVALID_BACKEND_STATUS = 500

_HOSTNAME: Kind = ("networking.istio.io", "Hostname")
_ISTIO_KINDS = frozenset({SERVICE, _HOSTNAME, ("multicluster.x-k8s.io", "ServiceImport"), *POOLS})
_VENDOR_DOMAINS = (
    "agentgateway.dev",
    "envoyproxy.io",
    "gke.io",
    "k8s.aws",
    "kgateway.dev",
    "konghq.com",
    "kuma.io",
    "linkerd.io",
    "solo.io",
    "traefik.io",
    "x-k8s.io",
)
"""API groups under these domains may define backend kinds, even if the input has no such object."""
_WORKLOAD_GROUPS = frozenset({"", "apps", "serving.knative.dev", "serving.kserve.io"})


def get_kind(backend: Raw) -> Kind:
    """Return the group and kind of a backendRef."""
    group = backend.get("group") or ""
    return ("" if group == "core" else group, backend.get("kind") or "Service")


def to_ref(backend: Raw, route: Ref) -> Ref:
    """Return the object that a backendRef of a route names."""
    namespace = str(backend.get("namespace") or route.namespace)
    return Ref(*get_kind(backend), namespace, str(backend.get("name")))


def read(
    rule: Mapping[str, Any],
    ref: Ref,
    *,
    reads: Reader,
    is_mesh: bool = False,
    is_istio: bool = False,
    alias_refuser: str = "",
) -> Iterator[WeightedBackend | InvalidBackend]:
    """Yield each backendRef as valid or rejected. A mesh needs no ReferenceGrants.

    `alias_refuser` names the implementation if it refuses ExternalName Services.
    """
    for backend in rule.get("backendRefs") or ():
        kind = get_kind(backend)
        namespace, name = str(backend.get("namespace") or ref.namespace), str(backend.get("name"))
        target: Target = Service(namespace, name)
        if kind != SERVICE:
            target = External(name if kind == _HOSTNAME else f"{kind[1]} {namespace}/{name}")
        weight = backend.get("weight")
        split = WeightedBackend(
            target,
            int(backend.get("port") or 0),
            1 if weight is None else int(weight),
            _read_headers(backend),
        )
        referent = Ref(*kind, namespace, name)
        is_permitted = is_mesh or not is_denied(ref, referent, reads)
        reason = "" if is_permitted else describe_missing_grant(ref, referent)
        if reason := reason or _check_kind(referent, reads, is_istio=is_istio):
            yield InvalidBackend(split, INVALID_BACKEND_STATUS, reason, is_bad_reference=True)
        elif reason := _check_service(referent, split.port, reads):
            yield InvalidBackend(split, INVALID_BACKEND_STATUS, reason)
        elif alias_refuser and kind == SERVICE and is_alias(reads.get(referent) or {}):
            reason = f"{alias_refuser} does not route to the ExternalName {referent}"
            yield InvalidBackend(split, INVALID_BACKEND_STATUS, reason)
        else:
            yield split


def find_pool(target: Target, reader: Reader) -> Raw | None:
    """Return the InferencePool that a target from `read` names, preferring the newer API."""
    kind, _, name = target.host.partition(" ") if isinstance(target, External) else ("", "", "")
    namespace, _, name = name.partition("/")
    refs = (Ref(*pool, namespace, name) for pool in POOLS if pool[1] == kind)
    return next(filter(None, map(reader.get, refs)), None)


def read_mirrors(
    rule: Mapping[str, Any], ref: Ref, *, reader: Reader
) -> Iterator[tuple[WeightedBackend, float]]:
    """Yield each valid mirror backend with the fraction of requests that it receives."""
    for item in rule.get("filters") or ():
        mirror = item.get("requestMirror") or {}
        if not mirror.get("backendRef"):
            continue
        (backend,) = read({"backendRefs": [mirror["backendRef"]]}, ref, reads=reader)
        fraction = mirror.get("fraction") or {"numerator": mirror.get("percent")}
        numerator, denominator = fraction.get("numerator"), fraction.get("denominator") or 100
        if isinstance(backend, WeightedBackend):
            yield backend, 1.0 if numerator is None else numerator / denominator


def _read_headers(backend: Mapping[str, Any]) -> tuple[tuple[str, str], ...]:
    return tuple(
        (str(header.get("name")), str(header.get("value")))
        for item in backend.get("filters") or ()
        for header in (item.get("requestHeaderModifier") or {}).get("set") or ()
    )


def may_refer(source: Ref, target: Ref, reader: Reader) -> bool:
    """Return whether the target is in the source's namespace, or a ReferenceGrant covers it."""
    return target.namespace == source.namespace or is_granted(
        target.group_kind, target.namespace, target.name, source, reader
    )


def is_denied(source: Ref, target: Ref, reader: Reader) -> bool:
    """Return whether a ReferenceGrant is known to be missing, and not merely absent from files."""
    if may_refer(source, target, reader):
        return False
    settings = reader.settings
    if settings.listed and REFERENCE_GRANT not in settings.listed | settings.absent:
        return reader.has_any(REFERENCE_GRANT, target.namespace)  # the user may not list them all
    return knows_grants(target.namespace, reader) or reader.exists(target)


def describe_missing_grant(source: Ref, target: Ref) -> str:
    """Return the message for a reference that `may_refer` denies."""
    return (
        f"no ReferenceGrant in namespace {target.namespace} lets {source.kind}s of "
        f"{source.namespace} refer to {target.kind} {target.name}"
    )


def _check_kind(backend: Ref, reader: Reader, *, is_istio: bool) -> str:
    """Return why a backend other than a Service cannot be resolved, or ""."""
    kind = backend.group_kind
    if kind == SERVICE:
        return ""
    name = f"{backend.kind} {backend.namespace}/{backend.name} in group {backend.group or 'core'}"
    is_extension = backend.group.endswith(_VENDOR_DOMAINS) or (
        backend.group not in _WORKLOAD_GROUPS and reader.has_any(kind)
    )
    if kind not in _ISTIO_KINDS and (is_istio or not is_extension):
        return f"{name} is not a supported kind of backend"
    similar = POOLS if kind in POOLS else (kind,)
    if reader.get(backend) is None and any(
        reader.has_any(item, backend.namespace) for item in similar
    ):
        return f"there is no {name}"
    return ""


def _check_service(backend: Ref, port: int, reader: Reader) -> str:
    if backend.group_kind != SERVICE or not reader.has_any(SERVICE, backend.namespace):
        return ""
    obj = reader.get(backend)
    if obj is None:
        is_missing = presence.is_missing(backend, reader, port=port)
        return f"there is no {backend}" if is_missing else ""
    ports = [int(item.get("port") or 0) for item in list_ports(obj)]
    if ports and port not in ports:
        return f"{backend} has no port {port}"
    return ""


def build_grant(namespace: str, service: Ref, labels: Mapping[str, str] | None = None) -> Raw:
    """Return the ReferenceGrant that lets the HTTPRoutes of a namespace refer to a Service."""
    name = f"{service.name}.{namespace}"
    return {
        "apiVersion": f"{REFERENCE_GRANT[0]}/v1beta1",
        "kind": REFERENCE_GRANT[1],
        "metadata": {"name": name, "namespace": service.namespace, "labels": dict(labels or {})},
        "spec": {
            "from": [{"group": HTTP_ROUTE[0], "kind": HTTP_ROUTE[1], "namespace": namespace}],
            "to": [{"group": "", "kind": "Service", "name": service.name}],
        },
    }


def knows_grants(namespace: str, reader: Reader) -> bool:
    """Return whether a ReferenceGrant that the snapshot lacks can be taken not to exist."""
    previous = reader.snapshot.previous
    return (
        REFERENCE_GRANT in reader.settings.listed
        or (previous is not None and previous.has_any(REFERENCE_GRANT, namespace))
        or reader.has_any(REFERENCE_GRANT, namespace)
        or reader.exists(Ref("", "Namespace", "", namespace))
    )


def is_granted(kind: Kind, namespace: str, name: str, ref: Ref, reader: Reader) -> bool:
    """Return whether a ReferenceGrant allows the route to reference the object."""
    for grant in reader.list(REFERENCE_GRANT, namespace):
        spec = grant.get("spec") or {}
        source = any(
            (item.get("group"), item.get("kind"), item.get("namespace"))
            == (ref.group, ref.kind, ref.namespace)
            for item in spec.get("from") or ()
        )
        target = any(
            ((item.get("group") or ""), item.get("kind")) == kind
            and item.get("name") in (None, "", name)
            for item in spec.get("to") or ()
        )
        if source and target:
            return True
    return False
