"""Give the routers a restricted step only once no gateway lets anonymous callers reach them.

One edit closes a graph's host and updates its routers, but a pod can start before a gateway has
dropped a route. The same applies to the hosts of the graphs that call this one.
"""

from contextlib import suppress
from datetime import datetime

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import waits
from ingressctl.core.access import policy
from ingressctl.core.calls import callers
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, KNATIVE_INGRESS, KNATIVE_SERVICE, SERVICE
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.status import route_record, stored_routes
from ingressctl.extensions.graph_privacy import publication, record, restrictions
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.sources.kserve.common import gateway_choice

_OPEN = "open"
_ROUTER_KINDS = (CONFIG_MAP, DEPLOYMENT, KNATIVE_SERVICE)


def advance(graph: Raw, reader: Reader, now: datetime) -> str:
    """Return the next value of `StepRecord.hold`."""
    stored = record.read(graph)
    if stored is None or not (reader.snapshot.is_live and "workloads" in reader.settings.write):
        return ""
    if cluster_local.is_marked_exposed(graph):
        return ""
    if not (stored.hold or restrictions.has_new_restricted_call(graph, reader)):
        return ""
    targets = [ref_of(graph), Ref(*SERVICE, *ref_of(graph)[2:])]
    outer = (reader.get(ref_of(obj)) or obj for obj in callers.list_graphs(targets, reader))
    if any(_is_still_open(obj, reader) for obj in (graph, *outer)):
        return _OPEN
    since = now.replace(microsecond=0)
    with suppress(ValueError):  # the wait begins now
        since = datetime.fromisoformat(stored.hold).astimezone(now.tzinfo)
    return since.isoformat() if waits.wait_for_settling(since, reader, now) else ""


def keep_routers(outcome: Outcome, reader: Reader) -> Outcome:
    """Leave the stored routers and their graph as they are."""
    children = (
        replace(child, interim=reader.get(child.ref))
        if child.ref.group_kind in _ROUTER_KINDS
        else child
        for child in outcome.children
    )
    return replace(outcome, children=tuple(children))


def _is_still_open(graph: Raw, reader: Reader) -> bool:
    """Return whether a stored route admits callers that the graph is about to shut out."""
    if cluster_local.is_marked_private(graph) or publication.decide(graph, reader).obstacle:
        return stored_routes.is_published(graph, reader)
    if policy.requires_credentials(graph):
        ingress = reader.get(Ref(*KNATIVE_INGRESS, *ref_of(graph)[2:]))
        return any(_lacks_keys(obj, reader) for obj in (graph, ingress) if obj)
    with suppress(ConfigError):  # no router is written then
        if choice := gateway_choice.choose(graph, privacy_signs.get_mode(graph, reader), reader):
            return any(
                get_format(route, reader.providers).move_to_gateways(
                    route, choice.names, choice.local
                )
                != route.get("spec")
                for route in stored_routes.list_exposed(graph, reader)
            )
    return False


def _lacks_keys(obj: Raw, reader: Reader) -> bool:
    if stored_routes.is_exposed(obj, reader) and not route_record.is_protected(obj):
        return True
    hop = envoy_hop.load(reader)
    return not all(
        hop and get_format(route, reader.providers).forwards_only_to(route, hop.public)
        for route in stored_routes.list_exposed(obj, reader)
    )
