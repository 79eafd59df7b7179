"""Compute the routes that a proxy would serve for a snapshot, keyed by owner.

Both hops of Knative mode are included: the InferenceService's route ends at the local gateway,
where the Knative Service's traffic split selects a revision.
"""

from collections.abc import Container, Iterable, Iterator, Mapping
from datetime import UTC, datetime
from functools import lru_cache

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.model_host import lists_models
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_SERVICE, LLM_INFERENCE_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.provider import Provider, ProviderOutput, TableBuilder
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import route_record
from ingressctl.core.table import Table
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import inputs
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.routing import knative_ingresses, predicted_routes
from ingressctl.plan.simulate import dry_run, engine
from ingressctl.providers.envoy.knative import gateways
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.served import decision
from ingressctl.sources.knative.prediction import traffic

UNSUPPORTED_FEATURE_CODE = codes.UNSUPPORTED_FEATURE
"""The finding code for a feature that a provider cannot express."""

_LOSS_CODES = (UNSUPPORTED_FEATURE_CODE, codes.ACCESS_NOT_ENFORCEABLE)

_RECORDING_KINDS = (inferenceservices.KIND, inferencegraphs.KIND)
"""KIngresses have a record too, but their spec is enough to compute their routes."""

RoutesByOwner = Mapping[Ref, tuple[Route, ...]]


class ServedRoutes(Record):
    """Routes by owner, with the findings from computing them.

    Conflicts between owners are resolved later, when the routes are merged. `rejections` come from
    admission, and `errors` lists the owners whose reconcile failed.
    """

    snapshot: Snapshot
    routes: RoutesByOwner
    findings: tuple[Finding, ...]
    errors: tuple[tuple[Ref, ReconcileFailure], ...]
    rejections: tuple[Finding, ...]
    simulation: engine.Simulation | None = None


def compute_routes(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    provider: str = "envoy",
    workloads: Iterable[Raw] = (),
) -> ServedRoutes:
    """Return the routes that `provider` would serve for the overlay, with `workloads` added."""
    settings = replace(settings, provider=provider)
    unadmitted = overlaid.snapshot
    overlaid, rejections = dry_run.apply(overlaid, settings)
    settings = replace(settings, fresh=settings.fresh | overlaid.fresh)
    snapshot = overlaid.snapshot.overlay(workloads)
    snapshot, serving_steps = _simulate_serving(snapshot, settings, now, providers)
    snapshot = knative_ingresses.move_to_provider(snapshot, provider, providers)
    snapshot = knative_ingresses.repoint_aliases(snapshot, gateways.get_local(settings).host)
    simulation = engine.run(
        snapshot, settings, now=now, sources=pipeline.SOURCES, providers=providers
    )
    steps = (*serving_steps, *simulation.steps)
    errors = [(result.ref, error) for result in steps for error in result.errors]
    reader = Reader(simulation.snapshot, settings, providers=providers)
    outputs = {result.ref: result.output for result in simulation.steps}
    modelled = dict(_emit_knative_routes(reader, providers[provider], errors))
    outputs.update(modelled)
    findings = (
        *inputs.check_objects(unadmitted, settings),
        *(finding for result in steps for finding in result.findings),
        *(finding for output in modelled.values() for finding in output.findings),
    )
    routes = {ref: output.routes for ref, output in outputs.items() if output.routes}
    return ServedRoutes(
        simulation.snapshot,
        routes,
        tuple(dict.fromkeys((*overlaid.duplicates, *findings))),
        tuple(errors),
        rejections,
        simulation,
    )


def _simulate_serving(
    snapshot: Snapshot, settings: Settings, now: datetime, providers: Mapping[str, Provider]
) -> tuple[Snapshot, tuple[pipeline.ReconcileResult, ...]]:
    """Create the KIngresses and aliases first, so that they can be moved to the provider."""
    if not settings.replaces_serving:
        return snapshot, ()
    simulation = engine.run(snapshot, settings, now=now, providers=providers)
    steps = tuple(step for step in simulation.steps if step.ref.group_kind not in pipeline.SOURCES)
    return simulation.snapshot, steps


def find_unsupported_features(
    served: ServedRoutes, settings: Settings, *, now: datetime, providers: Mapping[str, Provider]
) -> Mapping[str, tuple[Finding, ...]]:
    """Return the features that the configured providers cannot express, by provider."""
    steps: dict[Ref, pipeline.ReconcileResult] = {}
    engine.run_one_pass(
        served.snapshot,
        replace(settings, provider=""),
        now=now,
        sources=pipeline.SOURCES,
        steps=steps,
        providers=providers,
    )
    found: dict[str, tuple[Finding, ...]] = {}
    for result in steps.values():
        unsupported = tuple(item for item in result.findings if item.code in _LOSS_CODES)
        if unsupported:
            name = result.outcome.provider
            found[name] = (*found.get(name, ()), *unsupported)
    return found


def read_recorded(overlaid: Overlay) -> RoutesByOwner:
    """Return the xDS routes in the status of the services and graphs that are not inputs."""
    given = {item.ref for item in overlaid.inputs}
    owners = (obj for kind in _RECORDING_KINDS for obj in overlaid.snapshot.list(kind))
    return {
        ref_of(obj): routes
        for obj in owners
        if ref_of(obj) not in given and (routes := route_record.read(obj))
    }


def build_tables(
    simulation: engine.Simulation,
    settings: Settings,
    providers: Mapping[str, Provider],
    followed: Container[Ref] | None = None,
    *,
    recorded: RoutesByOwner | None = None,
) -> tuple[Table, ...]:
    """Return the route tables of providers that create no Kubernetes objects.

    `followed` limits the KIngresses that are taken as they are stored. `recorded`
    supplies the routes of owners that the simulation did not reconcile.
    """
    reader = Reader(simulation.snapshot, settings, providers=providers)
    steps = {result.ref: result for result in simulation.steps}
    steps.update(_reconcile_foreign(steps, reader, simulation.now or datetime.now(UTC)))
    # An outcome that only keeps its recorded routes may name no provider, or another one.
    xds = [name for name, provider in providers.items() if not provider.kinds]
    reconciled = (
        (step.outcome.provider if step.outcome.provider in xds else xds[0], ref, step.output)
        for ref, step in steps.items()
        if step.output.routes
    )
    stored = (
        (xds[0], ref, ProviderOutput(routes[0].owner, (), routes=routes))
        for ref, routes in (recorded or {}).items()
        if xds and ref not in steps
    )
    sources = predicted_routes.list_proxied_sources(reader)
    knative = predicted_routes.complete(reader, sources, followed)
    predicted = {ref_of(item.ingress) for item in knative.predictions.values() if item.ingress}
    of_ingresses = knative_ingresses.emit_proxy_routes(knative.reader, steps.keys() - predicted)
    by_provider: dict[str, dict[Ref, ProviderOutput]] = {
        name: {} for name in xds if _routes_without_ingress(reader)
    }
    for name, ref, output in (*stored, *reconciled, *of_ingresses):
        if output.routes:
            outputs = by_provider.setdefault(name, {})
            if not _is_superseded(ref, reader, followed):
                outputs[ref] = output
    return tuple(
        _build_table(providers[name], outputs, reader, followed)
        for name, outputs in sorted(by_provider.items())
    )


def _reconcile_foreign(
    done: Container[Ref], reader: Reader, now: datetime
) -> dict[Ref, pipeline.ReconcileResult]:
    """Reconcile the LLMInferenceServices that list models and have no result yet.

    They have no record of their xDS routes, so those are derived again.
    """
    snapshot, reconcile = reader.snapshot, pipeline.SOURCES[LLM_INFERENCE_SERVICE]
    return {
        ref_of(obj): pipeline.reconcile_one(
            obj, reconcile, snapshot, reader.settings, now=now, providers=reader.providers
        )
        for obj in snapshot.list(LLM_INFERENCE_SERVICE)
        if lists_models(obj) and ref_of(obj) not in done
    }


def _routes_without_ingress(reader: Reader) -> bool:
    """Return whether the proxy serves a Knative Service that has no KIngress."""
    return any(
        predicted_routes.is_routed_by_proxy(obj, reader)
        and not knative_ingresses.find_provider(ref_of(obj), reader)
        for obj in reader.snapshot.list(KNATIVE_SERVICE)
    )


def _is_superseded(ref: Ref, reader: Reader, followed: Container[Ref] | None) -> bool:
    """Return whether the proxy's routes for a Knative Service replace its outdated KIngress."""
    if followed is None or ref.group_kind != KNATIVE_INGRESS or ref in followed:
        return False
    service = reader.get(Ref(*KNATIVE_SERVICE, ref.namespace, ref.name))
    return service is not None and predicted_routes.is_routed_by_proxy(service, reader)


def _build_table(
    provider: Provider,
    outputs: Mapping[Ref, ProviderOutput],
    reader: Reader,
    followed: Container[Ref] | None,
) -> Table:
    modelled = dict(_emit_knative_routes(reader, provider, [], followed))
    emitted = (*outputs.values(), *modelled.values())
    if isinstance(provider, TableBuilder):
        routes = tuple(route for output in emitted for route in output.routes)
        return _build_from_routes(provider, routes)
    return provider.read(provider.merge(emitted).objects, reads=reader)


@lru_cache(maxsize=2)
def _build_from_routes(provider: TableBuilder, routes: tuple[Route, ...]) -> Table:
    """Build a provider's route table.

    The result is cached, because several parts of a preview need the tables before and after a
    change.
    """
    return provider.build_table(routes)


def _emit_knative_routes(
    reader: Reader,
    provider: Provider,
    errors: list[tuple[Ref, ReconcileFailure]],
    followed: Container[Ref] | None = None,
) -> Iterator[tuple[Ref, ProviderOutput]]:
    """Yield the routes of the Knative Services that the proxy serves without a KIngress.

    The provider that --provider selects also routes those whose KIngress another gateway serves.
    """
    claiming = Reader(
        reader.snapshot, reader.settings, providers=reader.providers, claimants=pipeline.CLAIMANTS
    )
    for obj in reader.snapshot.list(KNATIVE_SERVICE):
        if not predicted_routes.is_routed_by_proxy(obj, reader):
            continue
        other = knative_ingresses.find_provider(ref_of(obj), reader, followed)
        if other == provider.name or (other and reader.settings.provider != provider.name):
            continue
        try:
            route = traffic.build_route(obj, reader=reader)
        except (naming.InvalidNameError, configmaps.ConfigError) as error:
            errors.append((ref_of(obj), ReconcileFailure(str(error), "routes")))
            continue
        if route is not None:
            served = decision.restrict_routes(obj, (route,), provider.name, claiming)
            output = provider.emit(served.proxied, reads=reader)
            yield ref_of(obj), replace(output, findings=served.findings)
