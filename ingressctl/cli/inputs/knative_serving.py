"""Decide whether a command simulates Knative Serving, and read the objects that this needs.

`--knative-serving` and `--no-knative-serving` turn the simulation on and off. Without either flag,
it is on in these cases:

- For a cluster, if the installed controller runs with `--knative-serving`, and the user may list
  Serving's resources, Endpoints, EndpointSlices, HorizontalPodAutoscalers and Pods.
- For files, if the Service, Configuration, Route or DomainMapping was not exported from a cluster,
  and the files include the revisions, Configurations and ClusterDomainClaim that it needs. For an
  InferenceService or graph, the files must configure Knative for Gateway API and define a Gateway.

Without the simulation, commands show no Revisions or Deployments, and assume that the revisions in
`spec.traffic` exist.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api.knative import ingresses, network_config
from ingressctl.api.knative.network_config import NetworkConfig
from ingressctl.api.kserve import route_labels
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, kind_of, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.cluster_reader import BaseSnapshot
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import CONFIG_MAP, GATEWAY, SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.source import permissions
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.serving import resources
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests import overlay
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import kind_names

_TEMPLATES = (resources.KSERVICE.identity, resources.CONFIGURATION.identity)
_SIMULATED = frozenset((*_TEMPLATES, resources.ROUTE.identity, resources.DOMAIN_MAPPING.identity))
_RECONCILED = frozenset((*pipeline.SOURCES, *pipeline.SERVING, resources.DOMAIN_CLAIM.identity))
_ORDER = {"Route": 1, "DomainMapping": 2}

_SIMULATING = "simulating Knative Serving"


def enable(settings: Settings) -> Settings:
    """Return settings under which Serving's kinds are reconciled."""
    return replace(settings, write=settings.write | {"serving"})


def detect_in_files(objects: Iterable[Raw], settings: Settings, printer: Printer) -> Settings:
    """Simulate Serving for each Knative manifest whose dependencies are in the files.

    The decision is made per object, so that no object changes the result for an unrelated one.
    """
    objects = list(objects)
    obstacles = _find_obstacles(objects, creates_claims=_creates_claims(objects, settings))
    written = {ref_of(obj): None for obj in objects if _is_new_workload(obj)}
    if _has_gateway_api_layer(objects, settings):
        # What such Gateways admit, and the grants for them, follow only from real KIngresses.
        exported = {ref_of(obj) for obj in objects if overlay.is_live(obj)}
        refs = (ref_of(obj) for obj in objects if kind_of(obj) in route_labels.BY_KIND)
        models = {ref: None for ref in refs if ref not in exported}
        obstacles = {ref: text for ref, text in obstacles.items() if ref not in models}
        written |= models
    if left_out := [ref for ref in written if ref in obstacles]:
        others = f" and {len(left_out) - 1} more" if left_out[1:] else ""
        printer.info(
            f"notice: not simulating Knative Serving for {left_out[0]}{others}, because it "
            f"{obstacles[left_out[0]]}; use --knative-serving to see Revisions, Deployments and "
            "KIngresses"
        )
    if len(left_out) == len(written):
        return settings
    printer.setup_line.add(_SIMULATING)
    is_foreign = not (settings.replaces_serving or settings.ingress_classes)
    settings = replace(settings, predicted=frozenset(obstacles), stands_in_for_knative=is_foreign)
    return enable(settings)


def _parse_network_configs(objects: list[Raw], settings: Settings) -> list[NetworkConfig]:
    """Return the versions of config-network in the base and in the input."""
    network = Ref(*CONFIG_MAP, settings.knative_namespace, "config-network")
    found = (tuple((obj.get("data") or {}).items()) for obj in objects if ref_of(obj) == network)
    return list(map(network_config.parse_network, found))


def _creates_claims(objects: list[Raw], settings: Settings) -> bool:
    """Return whether Knative claims domains by itself, both in the base and in the input."""
    configs = _parse_network_configs(objects, settings)
    return bool(configs) and all(config.creates_claims for config in configs)


def _has_gateway_api_layer(objects: list[Raw], settings: Settings) -> bool:
    """Return whether the files put Knative on Gateway API, and define the Gateways."""
    classes = {config.ingress_class for config in _parse_network_configs(objects, settings)}
    config = Ref(*CONFIG_MAP, settings.knative_namespace, "config-gateway")
    return (
        classes == {ingresses.expand_class("gateway-api")}
        and any(ref_of(obj) == config and not overlay.is_live(obj) for obj in objects)
        and any(kind_of(obj) == GATEWAY for obj in objects)
    )


def _is_new_workload(obj: Raw) -> bool:
    """Return whether an object is a user's manifest from which Serving would create a revision."""
    if kind_of(obj) not in _TEMPLATES or _describe_foreign(obj):
        return False
    return bool(get_spec(obj).get("template"))


def _find_obstacles(objects: list[Raw], *, creates_claims: bool) -> dict[Ref, str]:
    """Return the objects that cannot be simulated, each with the reason."""
    # Without its spec, it is unknown whether a Service of the same name is Knative's own.
    stubs = {ref_of(obj)[2:] for obj in objects if kind_of(obj) == SERVICE and not get_spec(obj)}
    objects = [obj for obj in objects if kind_of(obj) in _RECONCILED]
    obstacles = {
        ref: "shares its name with an incomplete Service"
        for ref in map(ref_of, objects)
        if ref[2:] in stubs
    }
    obstacles |= {ref_of(obj): text for obj in objects if (text := _describe_foreign(obj))}
    candidates = [obj for obj in objects if ref_of(obj) not in obstacles]
    providers: dict[tuple[str, str, str], Ref] = {}
    for obj in candidates:
        ref = ref_of(obj)
        providers[ref.kind, ref.namespace, ref.name] = ref
        if ref.group_kind in _TEMPLATES:
            providers["Configuration", ref.namespace, ref.name] = ref
            providers["Revision", ref.namespace, ref_of(get_spec(obj)["template"]).name] = ref
    # A DomainMapping depends on a Route, which depends on a Service, so the order matters.
    for obj in sorted(candidates, key=lambda item: _ORDER.get(item["kind"], 0)):
        ref = ref_of(obj)
        for kind, name in _iter_references(obj):
            is_claim = kind == resources.DOMAIN_CLAIM.kind
            provider = providers.get((kind, "" if is_claim else ref.namespace, name))
            if (provider is None or provider in obstacles) and not (is_claim and creates_claims):
                obstacles.setdefault(ref, f"needs {kind} {name}, which is not in the input")
    return obstacles


def _describe_foreign(obj: Raw) -> str:
    """Return why an object is not a manifest of a plain Knative application, or ""."""
    kind = kind_of(obj)
    if kind == resources.DOMAIN_CLAIM.identity:
        return ""
    if kind not in _SIMULATED:
        return "is not part of a plain Knative application"
    if shapes.find_type_error(obj):
        return "has a field of the wrong type"
    if overlay.is_live(obj) or controller_of(obj):
        return "was exported from a cluster"
    if kind in _TEMPLATES and not get_spec(obj).get("template"):
        return "has no spec.template"
    return ""


def _iter_references(obj: Raw) -> Iterator[tuple[str, str]]:
    """Yield the kind and name of each object that a manifest needs."""
    spec, kind = get_spec(obj), kind_of(obj)
    if kind == resources.DOMAIN_MAPPING.identity:
        target = spec["ref"] if isinstance(spec.get("ref"), dict) else {}
        yield str(target.get("kind")), str(target.get("name"))
        yield resources.DOMAIN_CLAIM.kind, ref_of(obj).name
    elif kind in (resources.KSERVICE.identity, resources.ROUTE.identity):
        for target in spec.get("traffic") or ():
            for needed in ("Revision", "Configuration"):
                if name := target.get(f"{needed.lower()}Name"):
                    yield needed, str(name)


def detect_in_cluster(
    baseline: BaseSnapshot,
    settings: Settings,
    base: options.BaselineFlags,
    printer: Printer,
    namespace: str,
) -> tuple[BaseSnapshot, Settings]:
    """Simulate Serving if an installed controller runs it. Raises CommandError."""
    installed = controllers.find(baseline.snapshot)
    if not any(permissions.SERVING in controller.features for controller in installed):
        return baseline, settings
    serving = enable(settings)
    queries = set(cluster_reader.build_queries(serving)) - set(
        cluster_reader.build_queries(settings)
    )
    result = cluster_reader.list_objects(sorted(queries, key=str), base, namespace)
    if denied := [item.resource for item in result.refused if not item.fallback_namespace]:
        names = ", ".join(map(kind_names.format_plural, denied))
        printer.info(f"notice: not simulating Knative Serving: no permission to list {names}")
        return baseline, settings
    printer.setup_line.add(_SIMULATING)
    return cluster_reader.extend(baseline, result, printer), serving
