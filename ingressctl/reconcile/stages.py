"""The four stages that turn an object into the route objects of one provider.

1. `build`: the object's source says which workloads, routes and status it desires.
2. `restrict`: the routes that must stay are added, and whatever is forbidden is removed.
3. `translate`: the provider turns the routes into its objects, such as a VirtualService.
4. `sequence`: where one write would expose a model or fail requests, the next safe step is chosen.

Each stage takes the result of the one before it. None of them writes anything.
"""

from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Owner, Raw, Ref, is_terminating, owner_of, ref_of, uid_of
from ingressctl.core.provider import (
    ProviderOutput,
    empty_output,
    validate_output,
    validate_prediction,
)
from ingressctl.core.provider_support import losses
from ingressctl.core.results.outcome import PRUNE_PUBLIC, Outcome
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.source.write_policy import Translator, WritePolicy
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.reconcile import adoption
from ingressctl.reconcile.diff import external_weights, staging
from ingressctl.reconcile.provider_passes import ProviderPass
from ingressctl.reconcile.served import decision, exposure, policy_attachment, unknown_inputs
from ingressctl.reconcile.served.state import Served
from ingressctl.sources import registry as source_registry


class Built(Value, frozen=True):
    """The state that a source desires for an object, and the policy for writing it."""

    obj: Raw
    outcome: Outcome
    policy: WritePolicy


class Restricted(Value, frozen=True):
    """The desired and retained routes that may be served."""

    built: Built
    served: Served


class Translated(Value, frozen=True):
    """The provider's objects for the served routes, as they will be when the change has ended."""

    built: Built
    served: Served
    output: ProviderOutput


def run(obj: Raw, reconcile: Reconcile, reader: Reader, now: datetime) -> ProviderPass:
    """Run the stages for the provider that `reader` selects."""
    built = build(obj, reconcile, reader, now)
    restricted = restrict(built, reader, now)
    translated = translate(restricted, reader, now)
    return sequence(translated, reader, now)


def build(obj: Raw, reconcile: Reconcile, reader: Reader, now: datetime) -> Built:
    """Run the object's source, such as `sources.kserve.inferenceservice.reconcile`."""
    owner = owner_of(obj)
    desired = adoption.wait_for_owner(obj, reader) or reconcile(obj, reader=reader, now=now)
    outcome = _drop_routes_to_unowned(desired, owner, reader)
    declared = source_registry.get_write_policy(owner.ref.group_kind, reader.settings)
    policy = declared.for_fallback() if outcome.is_fallback else declared
    if policy.stops_on_deletion and is_terminating(obj):
        return Built(obj, replace(outcome, children=()), policy)
    return Built(obj, outcome, policy)


def restrict(built: Built, reader: Reader, now: datetime) -> Restricted:
    """Add the retained routes, and apply `decision.RESTRICTIONS` to all routes."""
    served = decision.decide(built.obj, built.outcome, reader, built.policy, now)
    if held := unknown_inputs.hold(served, built.outcome, built.policy, reader):
        policy = built.policy.for_fallback() if held.is_fallback else built.policy
        built = Built(built.obj, held, policy)
        served = decision.decide(built.obj, held, reader, policy, now)
    return Restricted(built, served)


def translate(restricted: Restricted, reader: Reader, now: datetime) -> Translated:
    """Have the provider emit its objects, and validate them as the cluster would.

    If either fails, nothing replaces the stored routes. They stay, and so are restricted in turn.
    """
    built, served = restricted.built, restricted.served
    output = _emit(served.outcome, built.policy, reader)
    output = replace(output, objects=tuple(map(alias_service.omit_records, output.objects)))
    if built.policy.translator is Translator.PROVIDER:  # a source validates what it translates
        is_own = reader.settings.controller.routes.has_exact_simulation
        output = validate_output(output) if is_own else validate_prediction(output)
    if output.failure:
        failed = replace(built, outcome=_mark_provider_failed(built.outcome, output))
        return Translated(built, restrict(failed, reader, now).served, output)
    if output.shared.is_empty:
        return Translated(built, served, output)
    shared = served.outcome.shared.merge(output.shared)
    return Translated(built, served.with_outcome(shared=shared), output)


def sequence(translated: Translated, reader: Reader, now: datetime) -> ProviderPass:
    """Return the version of each route object that is safe to write now."""
    built = translated.built
    # A route that must wait for its gateway's security policy does not count as open below.
    waiting, allowed = _defer_unprotected(translated, reader, now)
    # Closing a host is written first, so no intermediate version may bring the host back.
    closed = exposure.close(waiting, allowed.objects, reader)
    withdrawals = closed.outcome.withdrawals
    staged, has_more_stages = staging.select_stages(built.obj, allowed, reader, now, withdrawals)
    served, output = _add_retained(closed, staged, reader)
    provider = reader.additional_provider or built.outcome.provider
    return ProviderPass(provider, served, output, built.policy, has_more_stages)


def _drop_routes_to_unowned(outcome: Outcome, owner: Owner, reader: Reader) -> Outcome:
    """Drop the routes if a backend Service's name is taken by another owner.

    Routing to that Service would expose a workload that its owner never asked to expose.
    """
    services = (
        child.ref
        for child in outcome.children
        if child.part in reader.settings.write and child.ref.kind == "Service"
    )
    if not outcome.routes or all(_can_route_to(ref, owner, reader) for ref in services):
        return outcome
    return replace(outcome, routes=(), keep=PRUNE_PUBLIC)


def _can_route_to(ref: Ref, owner: Owner, reader: Reader) -> bool:
    """Return whether the Service is absent, exists only in manifests, or is the owner's."""
    stored = reader.get(ref)
    return stored is None or not uid_of(stored) or owner.controls(stored)


def _emit(outcome: Outcome, policy: WritePolicy, reader: Reader) -> ProviderOutput:
    if policy.translator is Translator.SOURCE:
        owner = outcome.routes[0].owner if outcome.routes else empty_output().owner
        return ProviderOutput(owner, outcome.objects or (), outcome.routes)
    if not outcome.routes:
        return empty_output()
    provider = reader.providers[outcome.provider]
    if outcome.alias_provider in ("", outcome.provider):
        return provider.emit(outcome.routes, reads=reader)
    aliases = tuple(filter(alias_service.is_dedicated, outcome.routes))
    local = reader.providers[outcome.alias_provider].emit(aliases, reads=reader)
    others = tuple(route for route in outcome.routes if route not in aliases)
    main = provider.emit(others, reads=reader) if others else ProviderOutput(local.owner)
    if main.failure:
        return main
    objects, findings = (*main.objects, *local.objects), (*main.findings, *local.findings)
    return replace(main, objects=objects, findings=findings)


def _mark_provider_failed(outcome: Outcome, output: ProviderOutput) -> Outcome:
    """Keep the existing routes and backends, and report the failure in the status."""
    status, kind = outcome.status, outcome.ready_condition
    if status is not None and kind:
        status = conditions.mark_false(
            status, kind, reason=output.failure_reason, message=output.failure
        )
    warnings = tuple(event for event in outcome.events if event.type == "Warning")
    keep = replace(outcome.keep, everything=True)
    return replace(
        outcome, status=status, events=warnings, deletes=(), keep=keep, gateway_wait=None
    )


def _defer_unprotected(
    translated: Translated, reader: Reader, now: datetime
) -> tuple[Served, ProviderOutput]:
    if translated.built.policy.translator is Translator.SOURCE:
        return translated.served, translated.output
    return policy_attachment.defer_routes(translated.served, translated.output, reader, now)


def _add_retained(
    served: Served, output: ProviderOutput, reader: Reader
) -> tuple[Served, ProviderOutput]:
    """Complete the provider's output with the final xDS routes and the edited route objects."""
    output = external_weights.with_live_weights(served.obj, output, reader)
    emitted = set(map(ref_of, output.objects)) if served.edited else ()
    keep = served.outcome.keep
    edited = [obj for ref, obj in served.edited.items() if ref not in emitted and keep.retains(ref)]
    if edited:  # they still point to their old backends
        served = served.with_outcome(deletes=())
    return served, replace(
        output,
        owner=served.proxied[0].owner if served.proxied else output.owner,
        objects=(*output.objects, *edited),
        routes=served.proxied,
        findings=(*losses.drop_defaults(output.findings), *served.findings),
    )
