"""Report where Knative's single ingress class limits a move between two providers."""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, controller_ref
from ingressctl.core.kinds import DOMAIN_MAPPING, KNATIVE_INGRESS, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.extensions.kingress import adapter_registry, classes
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import (
    configuration,
    deployment_modes,
    gateway_choice,
    provider_moves,
)


def check(context: KServeContext) -> Iterator[Finding]:
    """Report a change of class, and the hosts that only the class's gateway serves."""
    is_moving = provider_moves.list_additional("Knative", context.ingress, context.reader)
    with suppress(ConfigError):  # another check reports it
        if (previous := context.base.previous) is not None:
            before = Reader(previous, context.settings, providers=context.reader.providers)
            compare = _check_class_changes if is_moving else _check_end_of_move
            yield from compare(context, before)
        if is_moving:
            yield from _check_unowned_objects(context)


def _iter_existing_owners(context: KServeContext, before: Reader) -> Iterator[tuple[Ref, Raw, Raw]]:
    """Yield the Knative-mode services and graphs, each before and after the change."""
    owners = {controller_ref(obj) for obj in context.snapshot.list(KNATIVE_SERVICE)}
    for kind in (inferenceservices.KIND, inferencegraphs.KIND):
        for ref, obj in context.list_objects(kind):
            if ref in owners and (stored := before.get(ref)):
                yield ref, stored, obj


def _check_class_changes(context: KServeContext, before: Reader) -> Iterator[Finding]:
    for ref, stored, obj in _iter_existing_owners(context, before):
        old = classes.resolve(stored, None, before)
        new = classes.resolve(obj, None, context.reader)
        if old != new:
            yield Finding.of(codes.CLASS_CHANGE_MAY_FAIL_REQUESTS, ref, old=old, new=new)


def _check_end_of_move(context: KServeContext, before: Reader) -> Iterator[Finding]:
    """Report the objects whose ingress class belongs to a provider that is dropped."""
    reader = context.reader
    provider = deployment_modes.select_provider("Knative", context.ingress, reader)
    used = provider_moves.list_in_use("Knative", configuration.load_ingress(before), before)
    dropped = set(used) - {provider}
    if provider not in used or not dropped:
        return
    for ref, _, obj in _iter_existing_owners(context, before):
        if cluster_local.is_marked_private(obj) or gateway_choice.replaces_knative_hosts(
            obj, reader
        ):
            continue
        ingress_class = classes.resolve(obj, None, reader)
        if adapter_registry.find_class_translator(ingress_class, reader) in dropped:
            yield Finding.of(
                codes.MOVE_ENDS_BEFORE_CLASS_CHANGE,
                ref,
                provider=provider,
                ingress_class=ingress_class,
            )


def _check_unowned_objects(context: KServeContext) -> Iterator[Finding]:
    """Report each public Knative object that belongs to no service or graph."""
    reader = context.reader
    providers = provider_moves.list_in_use("Knative", context.ingress, reader)
    kinds = (DOMAIN_MAPPING, KNATIVE_ROUTE, KNATIVE_SERVICE)
    for ref, obj in (item for kind in kinds for item in context.list_objects(kind)):
        if controller_ref(obj) or cluster_local.has_knative_local_label(obj):
            continue
        kingress = reader.get(Ref(*KNATIVE_INGRESS, ref.namespace, ref.name))
        ingress_class = classes.resolve(obj, kingress, reader)
        for provider in providers:
            if provider != adapter_registry.find_class_translator(ingress_class, reader):
                yield Finding.of(
                    codes.HOST_STAYS_WITH_CLASS,
                    ref,
                    provider=provider,
                    kind=ref.kind,
                    ingress_class=ingress_class,
                )
