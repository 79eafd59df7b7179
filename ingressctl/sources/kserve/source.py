"""The source declarations for InferenceService and InferenceGraph."""

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.rollouts import read_progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.access import protection
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import COLLECTOR, CONFIG_MAP, POD, SECRET, Resource
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import permissions
from ingressctl.core.source.columns import Cell, Column, build_status_cell
from ingressctl.core.source.gateway_choice import GatewayChoice
from ingressctl.core.source.interface import (
    Admission,
    Checks,
    Commands,
    Gateways,
    Hosts,
    Inputs,
    Restrictions,
    RolloutAdmission,
    RolloutPrediction,
    ServedRollouts,
    Source,
    Writes,
)
from ingressctl.core.source.permissions import OBJECTS, ROUTES, WORKLOADS, WRITES, PolicyRule
from ingressctl.core.source.pod_mutation import PODS, PodMutator
from ingressctl.sources.kserve import admission
from ingressctl.sources.kserve.checks import runner
from ingressctl.sources.kserve.checks.exposure import access, visibility
from ingressctl.sources.kserve.checks.platform import configuration, replacement
from ingressctl.sources.kserve.checks.rollout_plans import rollouts
from ingressctl.sources.kserve.common import configuration as config
from ingressctl.sources.kserve.common import (
    deployment_modes,
    gateway_choice,
    gateways,
    private_hosts,
    provider_moves,
)
from ingressctl.sources.kserve.common.visibility import is_unexposed
from ingressctl.sources.kserve.inferencegraph.scope import GRAPH_LABEL
from ingressctl.sources.kserve.inferencegraph.view import GraphView
from ingressctl.sources.kserve.inferenceservice import (
    claims,
    inference_paths,
    model_host,
    reconcile,
    views,
)
from ingressctl.sources.kserve.inferenceservice.tags import direct_routes, graphs
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from ingressctl.sources.kserve.pods import ca_bundle, names

if TYPE_CHECKING:
    from ingressctl.sources.kserve.canary_edits import actions as canary_actions
    from ingressctl.sources.kserve.canary_edits import removals as canary_removals
    from ingressctl.sources.kserve.common import additional_hosts, model_host_route
    from ingressctl.sources.kserve.edit_rules import rules as edit_rules
    from ingressctl.sources.kserve.inferencegraph import claims as graph_claims
    from ingressctl.sources.kserve.inferencegraph import privacy as graph_privacy
    from ingressctl.sources.kserve.inferencegraph import reconcile as graph_reconcile
    from ingressctl.sources.kserve.inferenceservice import (
        last_applied,
        stock_servers,
    )
    from ingressctl.sources.kserve.pods import mutator, pod_health
    from ingressctl.sources.kserve.rollouts import served_state
    from ingressctl.sources.kserve.rollouts.pinned_routes import admission as rollout_admission
    from ingressctl.sources.kserve.rollouts.pinned_routes import prediction
else:
    canary_actions = DeferredModule("ingressctl.sources.kserve.canary_edits.actions")
    canary_removals = DeferredModule("ingressctl.sources.kserve.canary_edits.removals")
    additional_hosts = DeferredModule("ingressctl.sources.kserve.common.additional_hosts")
    model_host_route = DeferredModule("ingressctl.sources.kserve.common.model_host_route")
    graph_claims = DeferredModule("ingressctl.sources.kserve.inferencegraph.claims")
    graph_privacy = DeferredModule("ingressctl.sources.kserve.inferencegraph.privacy")
    graph_reconcile = DeferredModule("ingressctl.sources.kserve.inferencegraph.reconcile")
    last_applied = DeferredModule("ingressctl.sources.kserve.inferenceservice.last_applied")
    stock_servers = DeferredModule("ingressctl.sources.kserve.inferenceservice.stock_servers")
    rollout_admission = DeferredModule("ingressctl.sources.kserve.rollouts.pinned_routes.admission")
    prediction = DeferredModule("ingressctl.sources.kserve.rollouts.pinned_routes.prediction")
    edit_rules = DeferredModule("ingressctl.sources.kserve.edit_rules.rules")
    served_state = DeferredModule("ingressctl.sources.kserve.rollouts.served_state")
    pod_health = DeferredModule("ingressctl.sources.kserve.pods.pod_health")
    mutator = DeferredModule("ingressctl.sources.kserve.pods.mutator")

_GROUP = "serving.kserve.io"
_SERVICES = Resource(*inferenceservices.KIND, "inferenceservices", ("v1beta1",))
_GRAPHS = Resource(*inferencegraphs.KIND, "inferencegraphs", ("v1alpha1",))
_COLLECTORS = Resource(*COLLECTOR, "opentelemetrycollectors", ("v1beta1",))

_TRANSIENT_REASONS = frozenset({"ConfigurationMissing", "MinimumReplicasUnavailable"})
"""A new Knative Service reports the first until its Route sees the Configuration, and a new
Deployment the second until its pods are ready. Losing readiness has an Event of its own."""

_POD_MUTATOR = PodMutator(
    label=names.SERVICE_LABEL,
    mutate=mutator.mutate,
    fetches=(
        Resource("", "ServiceAccount", "serviceaccounts", ("v1",)),
        Resource(*SECRET, "secrets", ("v1",)),
        Resource(*CONFIG_MAP, "configmaps", ("v1",)),
    ),
)

_POD_PERMISSIONS = (
    *(PolicyRule("", item.plural, ("get",), (PODS,)) for item in _POD_MUTATOR.fetches),
    PolicyRule("", "configmaps", ("create", "patch"), (PODS,), names=(ca_bundle.COPY,)),
    permissions.allow_read(_COLLECTORS, PODS, WORKLOADS),
    permissions.allow_write(_COLLECTORS, PODS, WORKLOADS),
    # For removing KServe's finalizer.
    PolicyRule(_GROUP, _SERVICES.plural, ("patch",), (PODS, WORKLOADS, WRITES)),
)

_ROLLOUT_PERMISSIONS = (
    PolicyRule("", "configmaps", ("get",), (WRITES,)),
    permissions.allow_read(Resource(*POD, "pods", ("v1",))),
)
"""A rollout reads the requests of its comparison, and sees crashes in the models' pods."""


def _build_traffic_cell(field: str, *, previous: bool) -> Cell:
    """Return a cell for a field of the predictor's previous or latest traffic target."""

    def cell(obj: Raw) -> Any:
        entries = build_status_cell("components", "predictor", "traffic")(obj) or ()
        if read_progress(obj):
            entries = served_state.summarize_traffic(obj) or entries
        for entry in entries:
            if entry.get("tag") == "prev" if previous else entry.get("latestRevision") is True:
                return entry.get(field)
        return None

    return cell


forward_model_host = model_host_route.forward


def _get_view(obj: Raw) -> GraphView | inferenceservices.InferenceService:
    is_graph = kind_of(obj) == inferencegraphs.KIND
    return GraphView(obj) if is_graph else inferenceservices.InferenceService(obj)


def _find_implementations(obj: Raw, reader: Reader) -> Gateways:
    """Return the provider of an object's own route, and whether Knative routes it too.

    A graph in Knative mode has no route of its own.
    """
    is_graph = kind_of(obj) == inferencegraphs.KIND
    mode = deployment_modes.resolve(_get_view(obj), reader)
    provider = deployment_modes.select_provider(mode, config.load_ingress(reader), reader)
    is_knative = mode == "Knative"
    return Gateways("" if is_graph and is_knative else provider, is_knative)


def _find_allowed_gateways(obj: Raw, reader: Reader) -> GatewayChoice | None:
    """Return the object's choice of gateways, or None while it or the configuration is invalid."""
    with suppress(ConfigError, inferenceservices.FieldTypeError):
        if gateway_choice.is_limited(obj, reader):
            view = _get_view(obj)
            mode = deployment_modes.resolve(view, reader)
            return None if view.stopped else gateway_choice.choose(obj, mode or "Knative", reader)
    return None


def _list_additional_providers(obj: Raw, reader: Reader) -> tuple[str, ...]:
    """Return the providers that serve an object besides the primary one.

    If the object or the configuration is invalid, there are none, and the primary provider's pass
    keeps all stored routes.
    """
    with suppress(ConfigError, inferenceservices.FieldTypeError):
        ingress = config.load_ingress(reader)
        if ingress.additionalProviders:
            mode = deployment_modes.resolve(_get_view(obj), reader)
            return provider_moves.list_additional(mode, ingress, reader)
    return ()


def _list_gateways(obj: Raw, reader: Reader) -> set[tuple[str, str]]:
    ingress, choice = config.load_ingress(reader), _find_allowed_gateways(obj, reader)
    primary = _find_implementations(obj, reader).provider
    found: set[tuple[str, str]] = set()
    for provider in (primary, *_list_additional_providers(obj, reader)):
        defaults = gateways.select_gateways(ingress, find_traits(provider, reader))
        names = choice.names if choice else [entry.name for entry in defaults]
        found.update((provider, name) for name in names)
    return found


def _is_unexposed(obj: Raw, reader: Reader) -> bool:
    return is_unexposed(_get_view(obj), config.load_ingress_or_default(reader), reader)


def _list_canary_services(obj: Raw, reader: Reader) -> set[str]:
    service = views.get_view(obj, reader.snapshot)
    return set(map(service.canary_name, service.canaries))


_RESTRICTIONS = Restrictions(
    find_visibility=private_hosts.find_visibility,
    find_protection=protection.find_declared,
    find_allowed_gateways=_find_allowed_gateways,
)

INFERENCE_SERVICE = Source(
    resource=_SERVICES,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_status(_SERVICES),
        permissions.allow_children(_SERVICES, OBJECTS),
        # For replacing the pods of an alias's callers.
        *(permissions.allow_write(item, ROUTES, verbs=("patch",)) for item in (_SERVICES, _GRAPHS)),
        *_ROLLOUT_PERMISSIONS,
        *_POD_PERMISSIONS,
    ),
    inputs=Inputs(
        related=(
            Resource(_GROUP, "ServingRuntime", "servingruntimes", ("v1alpha1",)),
            Resource(
                _GROUP,
                "ClusterServingRuntime",
                "clusterservingruntimes",
                ("v1alpha1",),
                namespaced=False,
            ),
            Resource(
                _GROUP,
                "ClusterStorageContainer",
                "clusterstoragecontainers",
                ("v1alpha1",),
                namespaced=False,
            ),
        ),
        watch_labels={POD: names.SERVICE_LABEL},
        cache_transforms={POD: pod_health.trim_pod},
        reports_type_errors=True,
    ),
    writes=Writes(
        transient_reasons=_TRANSIENT_REASONS,
        tracks_generation=False,  # KServe copies observedGeneration from the Deployment
    ),
    hosts=Hosts(
        list_claims=claims.list_claims,
        list_unclaimed=claims.iter_unclaimed_hosts,
        recover_routes=last_applied.recover_routes,
        join_model_host=model_host.join,
        list_canary_services=_list_canary_services,
        list_additional_providers=_list_additional_providers,
        list_gateways=_list_gateways,
        find_current=additional_hosts.find_current_hosts,
    ),
    restrictions=_RESTRICTIONS,
    admission=Admission(
        pod_mutator=_POD_MUTATOR,
        rollouts=RolloutAdmission(
            mutate=rollout_admission.mutate,
            review=edit_rules.find_refusals,
        ),
        find_implementations=_find_implementations,
        rules=dict.fromkeys((inferenceservices.KIND, *admission.RUNTIMES), admission.admit),
        find_spec_errors=admission.find_service_errors,
        check_visibility=visibility.check_service,
        check_references=access.check_references,
        check_write=rollouts.check_write,
        find_harms=edit_rules.find_harms,
        is_return=edit_rules.is_return,
        identify_version=edit_rules.identify_version,
        hold_canaries=canary_removals.hold,
        hold_traffic=knative_traffic.hold_kserve_update,
        check_configuration=configuration.check_kserve_config,
    ),
    checks=Checks(
        unsupported=replacement.KSERVE_ONLY,
        of_simulation=(runner.check, replacement.check),
        of_calls=(runner.check_calls,),
        of_manifest=deployment_modes.check_spelling,
    ),
    commands=Commands(
        short_names=("isvc",),
        columns=(
            Column("URL", build_status_cell("url")),
            "READY",
            Column("PREV", _build_traffic_cell("percent", previous=True)),
            Column("LATEST", _build_traffic_cell("percent", previous=False)),
            Column("PREVROLLEDOUTREVISION", _build_traffic_cell("revisionName", previous=True)),
            Column("LATESTREADYREVISION", _build_traffic_cell("revisionName", previous=False)),
        ),
        list_api_paths=inference_paths.list_api_paths,
        get_sample_request=inference_paths.get_path_and_method,
        list_direct_routes=direct_routes.list_routes,
        find_stock_server=stock_servers.find,
        edit_canaries=canary_actions.apply,
        is_unexposed=_is_unexposed,
        served_rollouts=ServedRollouts(
            read_service=served_state.read_service,
            update=served_state.update,
            has_all_traffic=served_state.has_all_traffic,
        ),
        build_alias=reconcile.build_alias,
        predict_rollouts=RolloutPrediction(
            admit=partial(prediction.admit, review=edit_rules.find_refusals),
            reconcile=prediction.reconcile,
            apply_progress=prediction.apply_progress,
        ),
    ),
)

INFERENCE_GRAPH = Source(
    resource=_GRAPHS,
    reconcile=partial(graph_reconcile.reconcile, guard_tags=graphs.build_tag_guard),
    permissions=permissions.allow_reconcile(_GRAPHS, OBJECTS),
    inputs=Inputs(
        # Only the routers' ConfigMaps are needed, and unrelated ones may be large.
        watch_labels={CONFIG_MAP: GRAPH_LABEL},
        refers_to_sources=True,
    ),
    writes=Writes(transient_reasons=_TRANSIENT_REASONS),
    hosts=Hosts(
        list_claims=graph_claims.list_claims,
        recover_routes=graph_reconcile.recover_routes,
        list_additional_providers=_list_additional_providers,
        list_gateways=_list_gateways,
        find_current=additional_hosts.find_current_hosts,
    ),
    restrictions=replace(_RESTRICTIONS, find_visibility=graph_privacy.find_visibility),
    admission=Admission(
        find_implementations=_find_implementations,
        rules={inferencegraphs.KIND: admission.admit},
        find_spec_errors=admission.find_graph_errors,
        check_visibility=visibility.check_graph,
        check_references=access.check_references,
    ),
    checks=Checks(of_simulation=(runner.check,), of_manifest=deployment_modes.check_spelling),
    commands=Commands(
        short_names=("ig",), columns=(Column("URL", build_status_cell("url")), "READY")
    ),
)
