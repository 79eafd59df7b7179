"""The placeholder Services, which make a Route's cluster-local hosts resolve to the gateway."""

from collections.abc import Mapping, Sequence

from ingressctl.api import service_hosts
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.routing.knative_hosts import CLUSTER_LOCAL
from ingressctl.core.status import private_tags, route_status
from ingressctl.core.status.stored_routes import OtherKinds
from ingressctl.extensions.serving.resources import ENDPOINTS, SERVICE
from ingressctl.sources.knative.common.private_rules import is_placeholder_private
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.route import hosts
from ingressctl.sources.knative.route.hosts import Hosts

_PRIVATE = {keys.VISIBILITY: CLUSTER_LOCAL}
_PORT = {"name": "http2", "appProtocol": "kubernetes.io/h2c", "port": 80}
_PORTS = [{**_PORT, "targetPort": 80}]


def check_ownership(state: Reconciliation, tag_hosts: Mapping[str, Hosts]) -> None:
    """Raise NotOwnedError if the name of a placeholder is taken."""
    for names in tag_hosts.values():
        state.get_child(SERVICE, names.service)
        state.get_child(ENDPOINTS, names.service)


def declare(state: Reconciliation, tag_hosts: Mapping[str, Hosts], ingress: Raw | None) -> None:
    """Add a placeholder for each tag as a child, and delete those of removed tags."""
    for tag, names in tag_hosts.items():
        _declare_one(state, tag, names.service, (ingress or {}).get("status") or {})
    active = {names.service for names in tag_hosts.values()}
    state.obsolete += (
        ref
        for ref in map(ref_of, state.reader.owned(state.owner))
        if ref.group_kind in (SERVICE.identity, ENDPOINTS.identity) and ref.name not in active
    )


def record_private(state: Reconciliation) -> None:
    """Record the private tags in the status, which is written before a placeholder is deleted."""
    if route_labels.find_owner(state.obj) or not state.reader.is_enabled(Switch.HIDE_PRIVATE_TAGS):
        return  # an InferenceService has the record itself, because a stop deletes its Routes
    stored = state.reader.owned(state.owner, but=OtherKinds({SERVICE.identity}))
    names = {*private_tags.read(state.obj), *(ref_of(service).name for service in stored)}
    private = (
        name
        for name in names - {state.name}
        if is_placeholder_private(state.obj, name, state.reader)
    )
    text = private_tags.serialize(dict.fromkeys(private, ""))
    state.status = route_status.annotate(state.status, private_tags.ANNOTATION, text)


def carry_over_visibility(
    state: Reconciliation, tag_hosts: Mapping[str, Hosts], ingress: Raw
) -> bool:
    """Label the new placeholder of each private tag that a change of tag-template has renamed.

    Returns whether there is any. The KIngress must then wait until the labels are stored.
    """
    previous = ingresses.read_tag_hosts(annotations_of(ingress))
    renamed = [
        (tag, names.service)
        for tag, names in tag_hosts.items()
        if names.public and any(_is_private_host(state, host) for host in previous.get(tag, ()))
    ]
    for tag, name in renamed:
        _declare_one(state, tag, name, ingress.get("status") or {}, make_private=True)
    return bool(renamed)


def _is_private_host(state: Reconciliation, host: str) -> bool:
    name, domain = service_hosts.get_name(host), state.reader.settings.cluster_domain
    is_local = host == naming.internal_host(name, state.namespace, domain)
    return is_local and is_placeholder_private(state.obj, name, state.reader)


def _declare_one(
    state: Reconciliation, tag: str, name: str, ingress_status: Raw, *, make_private: bool = False
) -> None:
    stored = state.get(SERVICE, name) or {}
    if not stored and is_placeholder_private(state.obj, name, state.reader):
        make_private = True  # its predecessor had the label
    stored_labels = {**labels_of(stored), **(_PRIVATE if make_private else {})}
    visibility = stored_labels.get(keys.VISIBILITY)
    balancer = _select_load_balancer(ingress_status, is_private=visibility == CLUSTER_LOCAL)
    spec = _build_spec(balancer)
    if stored and spec is None:
        return
    spec = spec or _build_alias(hosts.render_host(state.obj, tag, state.reader))
    inherited = {key: text for key, text in labels_of(state.obj).items() if key != keys.VISIBILITY}
    labels, annotations = {**inherited, keys.ROUTE: state.name}, annotations_of(state.obj)
    # Users label a placeholder to make its tag private, so stored metadata is never removed.
    merged = ({**stored_labels, **labels}, {**annotations_of(stored), **annotations})
    state.add_child(SERVICE, name, *merged, is_pinned=True, spec=spec)
    if ip := balancer.get("ip"):
        subsets = [{"addresses": [{"ip": ip}], "ports": [_PORT]}]
        state.add_child(ENDPOINTS, name, labels, annotations, subsets=subsets)
    elif endpoints := state.get(ENDPOINTS, name):
        state.obsolete.append(ref_of(endpoints))


def _select_load_balancer(status: Raw, *, is_private: bool) -> Raw:
    """Return the gateway's address, or nothing unless the KIngress reports exactly one."""
    addresses: Sequence[Raw] = (status.get("privateLoadBalancer") or {}).get("ingress") or ()
    if not (addresses or is_private):
        addresses = (status.get("publicLoadBalancer") or {}).get("ingress") or ()
    return addresses[0] if len(addresses) == 1 else {}


def _build_spec(balancer: Raw) -> Raw | None:
    if balancer.get("ip"):
        return {"type": "ClusterIP", "clusterIP": "None", "ports": _PORTS}
    if host := balancer.get("domainInternal"):
        return _build_alias(host)
    if host := balancer.get("domain"):
        return {"type": "ExternalName", "externalName": host, "ports": _PORTS}
    if balancer.get("meshOnly"):
        return {"type": "ClusterIP", "ports": [{"name": "http", "port": 80}]}
    return None


def _build_alias(host: str) -> Raw:
    return {
        "type": "ExternalName",
        "externalName": host,
        "sessionAffinity": "None",
        "ports": _PORTS,
    }
