"""Decide whether the destination of a public URL was private before the change."""

from collections.abc import Iterator, Sequence
from functools import cached_property

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE, SERVICE
from ingressctl.core.source.cluster_local import is_component_private, is_marked_private
from ingressctl.core.table import TableRule
from ingressctl.plan.checks import knative_services
from ingressctl.plan.traffic import backend_owners
from ingressctl.plan.traffic.arrivals import Arrival, Arrivals
from ingressctl.plan.traffic.model import Destination
from ingressctl.plan.traffic.routing_state import RoutingState, iter_services


class Exposure:
    """The Services and owners that public and private gateways reached before the change."""

    def __init__(self, before: RoutingState, after: RoutingState) -> None:
        self._before, self._after = before, after
        self._arrivals = Arrivals(after)

    def was_private(self, destination: Destination, *, is_new_url: bool) -> bool:
        """Return whether the destination includes something that only the cluster could reach."""
        # A service's own hosts are an exposure even if a DomainMapping or a route published it.
        if is_new_url and self._loses_private_label(destination.owner):
            return True
        for service in destination.services or (destination.owner,):
            owner = self._find_private_component(service) or _find_owner(self._after, service)
            if owner in self._public:
                continue
            stored = self._before.reader.snapshot.get(owner)
            is_private = (
                owner in self._private
                or (stored is not None and "cluster-local" in labels_of(stored).values())
                or (stored is not None and is_new_url and owner.group_kind == SERVICE)
            )
            if is_private:
                return True
        return is_new_url and self._publishes_private_step(destination.owner)

    def _find_private_component(self, ref: Ref) -> Ref | None:
        """Return a revision's Knative Service, if it was a private part of a public service."""
        reader = self._before.reader
        component = backend_owners.find_revision_owner(ref, reader)
        if component is None or ref.group_kind != SERVICE:
            return None
        root = reader.get(self._before.find_owner(ref_of(component))) or {}
        is_private = is_component_private(root, labels_of(component).get("component", ""), reader)
        return ref_of(component) if is_private and not is_marked_private(root) else None

    def _loses_private_label(self, owner: Ref) -> bool:
        """Return whether an object, or one of its components, is no longer labeled private."""
        old = self._before.reader.snapshot.get(owner) or {}
        new = self._after.reader.snapshot.get(owner) or {}
        if is_marked_private(old):
            return not is_marked_private(new)
        return any(
            is_component_private(old, name, self._before.reader)
            and not is_component_private(new, name, self._after.reader)
            for name in get_mapping(new, "spec")
        )

    def _publishes_private_step(self, owner: Ref) -> bool:
        """Return whether a graph becomes public, and calls a service that was labeled private."""
        if owner.group_kind != inferencegraphs.KIND or owner in self._public:
            return False
        for arrival in self._arrivals.follow_graphs([Arrival(owner)]):
            service = self._arrivals.find_root(arrival.workload)
            stored = self._before.reader.snapshot.get(service) or {}
            if is_marked_private(stored) and service not in self._public:
                return True
        return False

    @cached_property
    def _public(self) -> frozenset[Ref]:
        return frozenset(self._iter_owners(is_public=True))

    @cached_property
    def _private(self) -> frozenset[Ref]:
        return frozenset(self._iter_owners(is_public=False))

    def _iter_owners(self, *, is_public: bool) -> Iterator[Ref]:
        state = self._before
        targets: set[Ref] = set()
        for host, virtual_hosts in state.hosts.items():
            for item in virtual_hosts:
                gateways = set(state.list_gateways(item, is_public=is_public))
                bound = (rule for rule in item.rules if gateways and _is_bound(rule, gateways))
                # Many rules differ only in their matches, and so lead to the same targets.
                distinct = {(rule.source, rule.splits, rule.filters): rule for rule in bound}
                for rule in distinct.values():
                    targets.update(self._iter_targets(rule, host))
        yield from (_find_owner(state, target) for target in targets)
        yield from filter(None, map(self._find_private_component, targets))

    def _iter_targets(self, rule: TableRule, host: str) -> Iterator[Ref]:
        later = (
            other
            for name in self._before.list_next_hosts(rule, host)
            for item in self._before.find_virtual_hosts(name)
            for other in item.rules
            if self._may_reach(rule, other, item.entries)
        )
        for step in (rule, *later):
            yield step.source
            yield from iter_services(step.splits)

    def _may_reach(self, rule: TableRule, later: TableRule, gateways: Sequence[str]) -> bool:
        """Return whether a rule's requests can reach a later rule for the same host.

        The routes of LLMInferenceServices match any host, but they are reached only at their own
        Gateway, and the model host adds one service's path.
        """
        state = self._before
        source, owner = state.find_owner(rule.source), state.find_owner(later.source)
        if owner.group_kind != LLM_INFERENCE_SERVICE or later.source == owner:
            return True
        if rule.source.group_kind == LLM_INFERENCE_SERVICE:
            return source == owner
        return any(state.topology.find_gateway(split.target) in gateways for split in rule.splits)


def _find_owner(state: RoutingState, ref: Ref) -> Ref:
    """Return the top-level owner, also of a revision's Service that the snapshot lacks."""
    snapshot = state.reader.snapshot
    if ref.group_kind == SERVICE and snapshot.get(ref) is None:
        service = knative_services.find_revision_owner(ref, snapshot)
        ref = ref_of(service) if service else ref
    return state.find_owner(ref)


def _is_bound(rule: TableRule, gateways: set[str]) -> bool:
    """Return whether any of the rule's matches applies at one of the gateways."""
    return not rule.matches or any(
        not match.entries or not gateways.isdisjoint(match.entries)
        for match in rule.matches
        if not match.never
    )
