"""Combine the routes of providers that serve one owner at the same time.

Sources build different routes for each provider, so each gets a pass of its own through the source
and the restrictions. A pass sees only its provider's kinds of route objects, and so cannot prune or
close another's. The primary pass alone decides the workloads, the URL and Ready.

The primary provider may be listed among the additional ones, so that changing it is one edit. In
Knative mode, an additional provider must be able to rewrite the Host, which `ingress` and
`openshift` cannot.

All providers decide when a backend is deleted, and the stable predictor keeps its replicas during a
canary if one of them cannot split traffic. For a service with keys, Ready also waits until no
gateway admits anonymous requests. If one provider fails, its routes and their backends stay as they
are, and the others still follow edits. Making a service private closes it at all of them.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, kind_of, owner_of, ref_of
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.write_policy import WritePolicy
from ingressctl.core.status import conditions
from ingressctl.core.status.conditions import ADDITIONAL_ROUTES_READY, ConditionState
from ingressctl.core.values import Value
from ingressctl.extensions.second_hop import hop_routes
from ingressctl.finding_codes import codes
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.reconcile.served.state import Routes, Served

_ROUTINE_WAITS = (GatewayWait.FIRST_REPORT, GatewayWait.CURRENT_REPORT)


class ProviderPass(Value, frozen=True):
    """The routes and route objects that one provider has for an owner."""

    provider: str
    served: Served
    output: ProviderOutput
    policy: WritePolicy
    has_more_stages: bool


def merge(primary: ProviderPass, others: Sequence[ProviderPass], reader: Reader) -> ProviderPass:
    """Add the other passes' routes to the primary one, and report them in its status."""
    if not others:
        return _remove_condition(primary)
    merged, states = primary, {}
    for other in others:
        states[other.provider] = _find_state(other, primary, reader)
        merged = _add_routes(merged, other, reader)

    at_hop = _select_hop_pass((primary, *others), reader)
    proxied = _omit_knative_hosts(at_hop.served.proxied, reader)
    outcome = _report(merged.served.outcome, states, merged.served.obj)
    served = replace(merged.served, outcome=outcome, proxied=proxied, hop=at_hop.served.hop)
    output = replace(merged.output, owner=owner_of(served.obj), routes=proxied)
    return replace(merged, served=served, output=output)


def _add_routes(base: ProviderPass, other: ProviderPass, reader: Reader) -> ProviderPass:
    known = {*base.served.outcome.findings, *base.output.findings}
    found = (*other.served.outcome.findings, *other.output.findings)
    # Two providers may both desire the ExternalName Service.
    skipped = set(map(ref_of, (*_list_blocked(other, reader), *base.output.objects)))
    output = replace(
        base.output,
        objects=(
            *base.output.objects,
            *(obj for obj in other.output.objects if ref_of(obj) not in skipped),
        ),
        findings=(*base.output.findings, *(finding for finding in found if finding not in known)),
    )
    served = replace(
        base.served,
        outcome=_merge_outcome(base.served, other.served, reader),
        kinds=tuple(dict.fromkeys((*base.served.kinds, *other.served.kinds))),
        exposing={**base.served.exposing, **other.served.exposing},
        misplaced=base.served.misplaced | other.served.misplaced,
    )
    has_more_stages = base.has_more_stages or other.has_more_stages
    return replace(base, served=served, output=output, has_more_stages=has_more_stages)


def _merge_outcome(base: Served, other: Served, reader: Reader) -> Outcome:
    """Merge the deletions, patches and shared objects of another provider's pass.

    Only those that concern its own route objects are taken.
    """
    stored = [obj for obj in other.list_objects(reader) if kind_of(obj) not in base.kinds]
    stale = {
        ref_of(obj) for obj in stored if sync_and_prune.is_prunable(obj, other.outcome.keep, reader)
    }
    kept = set(map(ref_of, stored)) - stale
    outcome, keep = base.outcome, base.outcome.keep
    closing = (patch for patch in other.outcome.withdrawals if patch.ref in other.exposing)
    return replace(
        outcome,
        keep=replace(keep, refs=keep.refs | kept, excluded=keep.excluded | stale),
        withdrawals=(*outcome.withdrawals, *closing),
        shared=outcome.shared.merge(other.outcome.shared),
        deletes=tuple(ref for ref in outcome.deletes if ref in other.outcome.deletes),
    )


def _list_blocked(other: ProviderPass, reader: Reader) -> list[Raw]:
    """Return the desired objects whose name another owner has taken."""
    owner = owner_of(other.served.obj)
    return [
        obj
        for obj in other.output.objects
        if (stored := reader.get(ref_of(obj))) and not owner.controls(stored)
    ]


def _select_hop_pass(passes: Sequence[ProviderPass], reader: Reader) -> ProviderPass:
    """Return the pass whose xDS routes the second hop gets, which all gateways share.

    The passes differ in the hosts that they forward: an Ingress forwards none, and the gateway of
    the ingress class leaves those of the components to Knative.
    """

    def rank(candidate: ProviderPass) -> tuple[int, bool]:
        hosts = {host.name for route in candidate.served.proxied for host in route.hosts()}
        return len(hosts), find_traits(candidate.provider, reader).forwards_to_hop

    return max(passes, key=rank)


def _omit_knative_hosts(routes: Routes, reader: Reader) -> Routes:
    """Leave out the public hosts that the second hop already serves for a KIngress."""
    filtered = (
        route.filter_hosts(
            lambda host: host.reach == "local" or not hop_routes.has_kingress(host.name, reader)
        )
        for route in routes
    )
    return tuple(route for route in filtered if route.groups or route.alias)


def _find_state(other: ProviderPass, primary: ProviderPass, reader: Reader) -> ConditionState:
    """Return whether an additional provider serves the owner. False means that only it fails."""
    outcome = other.served.outcome
    if errors := [error for error in outcome.errors if error not in primary.served.outcome.errors]:
        return ConditionState("False", "ProviderFailed", errors[0].message)
    if blocked := _list_blocked(other, reader):
        return ConditionState("False", "ObjectNotOwned", f"{ref_of(blocked[0])} has another owner")
    if absent := reader.settings.absent.intersection(other.served.kinds):
        return ConditionState("False", "ProviderFailed", f"the {min(absent)[1]} CRD is missing")
    if conditions.get_status(outcome.status or {}, "Stopped") == "True":
        return ConditionState("True")
    state = _get_route_state(outcome)
    is_shared_cause = state.reason == _get_route_state(primary.served.outcome).reason
    if not state.ready and (is_shared_cause or outcome.gateway_wait in _ROUTINE_WAITS):
        return ConditionState("Unknown", state.reason, state.message)
    if state.ready and _loses_https(other, primary, reader):
        message = (
            f"its gateway does not serve HTTPS, as that of provider {primary.provider} does; "
            "give it a certificate for the same hosts"
        )
        return ConditionState("False", "HTTPSNotServed", message)
    return state


def _loses_https(other: ProviderPass, primary: ProviderPass, reader: Reader) -> bool:
    """Return whether a host has HTTPS at the primary gateway, but evidently not at the other."""
    lacking = {host for host, is_served in _iter_https(other, reader) if is_served is False}
    return bool(lacking) and any(
        is_served and host in lacking for host, is_served in _iter_https(primary, reader)
    )


def _iter_https(item: ProviderPass, reader: Reader) -> Iterator[tuple[str, bool | None]]:
    for route in item.output.objects:
        route_format = get_format(route, reader.providers)
        for host in route_format.list_public_hosts(route, reader.settings.cluster_domain):
            yield host, route_format.serves_https(route, host, reader)


def _get_route_state(outcome: Outcome) -> ConditionState:
    return ConditionState.of(
        conditions.get_condition(outcome.status or {}, outcome.ready_condition)
    )


def _report(outcome: Outcome, states: dict[str, ConditionState], obj: Raw) -> Outcome:
    failed = {name: state for name, state in states.items() if state.status == "False"}
    found = (
        Finding.of(
            codes.ADDITIONAL_PROVIDER_FAILED,
            ref_of(obj),
            provider=name,
            text=state.message or state.reason,
        )
        for name, state in failed.items()
    )
    outcome = replace(outcome, findings=(*outcome.findings, *found))
    if outcome.status is None:
        return outcome
    value, reason, message = ConditionState("True", "Served", f"served by {', '.join(states)}")
    unready = failed or {name: state for name, state in states.items() if not state.ready}
    if unready:
        name, (value, reason, message) = next(iter(unready.items()))
        if not message.startswith(f"provider {name} "):
            message = f"provider {name}: {message or reason or 'no route yet'}"
    status = conditions.set_informational(
        outcome.status, ADDITIONAL_ROUTES_READY, value, reason=reason, message=message
    )
    return replace(outcome, status=status)


def _remove_condition(primary: ProviderPass) -> ProviderPass:
    status = primary.served.outcome.status
    if status is None or not conditions.get_condition(status, ADDITIONAL_ROUTES_READY):
        return primary
    status = conditions.omit_conditions(status, (ADDITIONAL_ROUTES_READY,))
    return replace(primary, served=primary.served.with_outcome(status=status))
