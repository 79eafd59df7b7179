"""Open no host on the strength of a list that the controller cannot read.

The missing objects could make the owner private, demand keys or own its host. So an owner whose
routes would admit more callers stays as it is stored. Hosts still close, and other edits apply.
"""

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import kinds
from ingressctl.core.missing_objects import gaps
from ingressctl.core.results.outcome import KEEP_ALL, Child, Event, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.source.write_policy import Translator, WritePolicy
from ingressctl.core.status import conditions, route_record
from ingressctl.reconcile.resources.kinds import MESH_POLICIES
from ingressctl.reconcile.served import exposure
from ingressctl.reconcile.served.state import Served

REASON = "ListUnreadable"

_NO_SAY_IN_ACCESS = frozenset(
    {
        *(resource.identity for resource in MESH_POLICIES),
        *(kinds.DEPLOYMENT, kinds.ENDPOINT_SLICE, kinds.HPA, kinds.SCALED_OBJECT, kinds.COLLECTOR),
        *(kinds.SERVING_RUNTIME, kinds.CLUSTER_SERVING_RUNTIME, kinds.CLUSTER_STORAGE_CONTAINER),
        *(kinds.NAMESPACE, kinds.RESOURCE_QUOTA, kinds.GATEWAY_CLASS, kinds.DESTINATION_RULE),
        kinds.SECRET,  # without it, no key is accepted
    }
)
"""The kinds whose objects never keep a host closed."""


def hold(served: Served, desired: Outcome, policy: WritePolicy, reader: Reader) -> Outcome | None:
    """Return the outcome that replaces `desired` if it opens a host despite a gap, or None."""
    kind = gaps.find(reader, ref_of(served.obj).namespace, but=_NO_SAY_IN_ACCESS)
    if not (kind and _admits_more(served, reader)):
        return None
    text = f"no host is opened while the controller cannot list objects of the kind {kind}"
    events = (Event("Warning", REASON, text),)
    if policy.translator is Translator.SOURCE:
        return Outcome(keep=KEEP_ALL, events=events, route_kinds=served.kinds, is_fallback=True)
    return replace(
        desired,
        routes=(),
        keep=replace(desired.keep, everything=True),
        children=tuple(replace(item, interim=reader.get(item.ref)) for item in desired.children),
        deletes=(),
        status=_report(served.obj, desired, text),
        events=events,
        gateway_wait=None,
    )


def _admits_more(served: Served, reader: Reader) -> bool:
    """Return whether a public host is new or loses its keys, or Knative would publish one."""
    obj, routes = served.obj, served.outcome.routes
    if any(_loses_label(child, reader) for child in served.outcome.children):
        return True
    groups = (group for route in routes for group in route.groups if group.is_exposed)
    hosts = {host.name for group in groups for host in group.hosts}
    has_keys = any(
        route.access and route.access.requires_credentials for route in (*routes, *served.proxied)
    )
    if hosts and route_record.is_protected(obj) and not has_keys:
        return True
    for stored in served.list_objects(reader):
        hosts -= exposure.list_public_hosts(stored, reader)
    for route in route_record.read(obj) or ():
        hosts -= {host.name for group in route.groups if group.is_exposed for host in group.hosts}
    return bool(hosts)


def _loses_label(child: Child, reader: Reader) -> bool:
    if child.ref.group_kind != kinds.KNATIVE_SERVICE or child.part not in reader.settings.write:
        return False
    was_private = cluster_local.has_knative_local_label(reader.get(child.ref) or {})
    return was_private and not cluster_local.has_knative_local_label(child.body)


def _report(obj: Raw, desired: Outcome, text: str) -> Raw | None:
    """Return the stored status, which describes the routes that stay, with the cause."""
    if desired.status is None or not desired.ready_condition:
        return None
    status, kind = obj.get("status") or {}, desired.ready_condition
    return conditions.set_dependent(status, kind, "Unknown", reason=REASON, message=text)
