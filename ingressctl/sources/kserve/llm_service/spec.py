"""Read and validate the fields of an LLMInferenceService or its configs that decide routes."""

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api import dns, limits
from ingressctl.api.admission import Admitted, FieldError
from ingressctl.api.formats.mappings import get_mapping, omit_empty
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.releases import Release
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.api.schemas.acceptance import schema
from ingressctl.api.schemas.acceptance.schema import ANY, TEXT, integer, list_of, map_of, struct
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot


class Choice(NamedTuple):
    """A field of the ConfigMap's `ingress` key, which an annotation in the spec overrides."""

    field: str
    annotation: str
    values: tuple[str, ...]
    """The first one is the default."""

    def is_known(self, release: Release) -> bool:
        """Return whether a release reads the setting."""
        return upstream.load_settings(release).has_field("ingress", self.field)

    def read_annotation(self, spec: Raw) -> str:
        """Return the value that a service's spec chooses, or ""."""
        return str(get_mapping(spec, "annotations").get(self.annotation, "")).strip().lower()


LORA_STRATEGY = Choice(
    "loraModelRoutingStrategy", "serving.kserve.io/lora-model-routing-strategy", ("exact", "regex")
)
RULE_NAMING = Choice("routeRuleNaming", "serving.kserve.io/route-rule-naming", ("preset", "unique"))

_ROUTE = "spec.router.route"
_NAME = struct("name", name=TEXT)
_REFERENCE = struct("name", name=TEXT, namespace=TEXT, sectionName=TEXT)
_PORT = integer(1, 65535)
_PICKER = {
    "group": TEXT.defaulting_to(""),
    "kind": TEXT.defaulting_to("Service"),
    "name": TEXT,
    "failureMode": TEXT.defaulting_to("FailClose"),
}
_POOL = struct(
    appProtocol=TEXT,
    selector=map_of(ANY),
    targetPorts=list_of(struct("number", number=_PORT)),
    endpointPickerRef=struct(**_PICKER, port=struct("number", number=_PORT)),
    # v1alpha1 embeds the pool's older API.
    targetPortNumber=_PORT,
    extensionRef=struct(**_PICKER, portNumber=_PORT),
)
_CONTAINER = struct(
    name=TEXT,
    command=list_of(ANY),
    args=list_of(ANY),
    ports=list_of(struct("containerPort", name=TEXT, containerPort=_PORT, protocol=TEXT)),
)
_WORKLOAD = {
    "labels": map_of(TEXT),
    "annotations": map_of(TEXT),
    "worker": struct(),
    "parallelism": struct(data=integer(), dataLocal=integer(), pipeline=integer()),
}
_ROUTER = struct(
    route=struct(
        # The route's spec is validated once its templates are expanded.
        http=struct(refs=list_of(_NAME), spec=map_of(ANY)),
        group=TEXT,
        weight=integer(0, 1_000_000),
    ),
    gateway=struct(refs=list_of(_REFERENCE)),
    ingress=struct(),
    scheduler=struct(
        pool=struct(ref=_NAME, spec=_POOL), template=struct(containers=list_of(_CONTAINER))
    ),
)
_OBJECT = struct(
    spec=struct(
        model=struct(name=TEXT, lora=struct(adapters=list_of(struct(name=TEXT)))),
        baseRefs=list_of(_NAME),
        router=_ROUTER,
        runtime=TEXT,
        prefill=struct(**_WORKLOAD),
        **_WORKLOAD,
    ).defaulting_to({})
)


def read(obj: Raw) -> tuple[Raw, list[FieldError]]:
    """Return the routing fields as v1alpha2 stores them, or else their errors."""
    if violation := limits.find_violation(obj):
        return {}, [FieldError(str(violation), "spec", limits.REMEDY)]
    stored, errors = schema.normalize(obj, _OBJECT)
    if errors:
        return {}, errors
    spec = stored["spec"]
    if (http := get_mapping(spec, "router", "route", "http")).get("spec") is not None:
        # This default of the CRD replaces the preset's rules like any that a user writes.
        http["spec"] = {"rules": [{}], **http["spec"]}  # type: ignore[index]
    if "spec" in (pool := get_mapping(spec, "router", "scheduler", "pool")):
        pool["spec"] = _convert_pool(pool["spec"])  # type: ignore[index]
    return spec, []


def list_adapters(spec: Raw) -> list[str]:
    """Return the names of the LoRA adapters, in their order."""
    adapters = get_mapping(spec, "model", "lora").get("adapters", ())
    return [adapter["name"] for adapter in adapters if adapter.get("name")]


def _convert_pool(pool: Raw) -> Raw:
    converted = {key: pool[key] for key in pool.keys() - {"targetPortNumber", "extensionRef"}}
    if "selector" in pool:
        selector = pool["selector"]
        labels = get_mapping(selector, "matchLabels") if "matchLabels" in selector else selector
        converted["selector"] = {"matchLabels": {key: str(label) for key, label in labels.items()}}
    if "targetPortNumber" in pool:
        converted["targetPorts"] = [{"number": pool["targetPortNumber"]}]
    if picker := dict(pool.get("extensionRef", {})):
        port = omit_empty(number=picker.pop("portNumber", 0))
        converted["endpointPickerRef"] = picker | omit_empty(port=port)
    return converted


def admit(obj: Raw, *, old: Raw | None, snapshot: Snapshot, settings: Settings) -> Admitted:
    """Reject what KServe's CRDs and webhook would reject in the routing fields."""
    spec, errors = read(obj)
    if kind_of(obj) == LLM_INFERENCE_SERVICE:
        errors += find_conflicts(spec, ref_of(obj).namespace)
        errors += _check_choices(spec, releases.find(settings.kserve_release))
    return Admitted(obj, tuple(errors))


def _check_choices(spec: Raw, release: Release) -> Iterator[FieldError]:
    for choice in (LORA_STRATEGY, RULE_NAMING):
        value = choice.read_annotation(spec)
        if value and value not in choice.values and choice.is_known(release):
            remedy = f"set it to {' or '.join(choice.values)}"
            yield FieldError(f"{choice.annotation} is {value!r}", "spec.annotations", remedy)


def find_conflicts(spec: Raw, namespace: str) -> Iterator[FieldError]:
    """Yield the router settings that exclude each other."""
    router = get_mapping(spec, "router")
    route, http = get_mapping(router, "route"), get_mapping(router, "route", "http")
    gateways = get_mapping(router, "gateway").get("refs")
    if http.get("refs") and "spec" in http:
        yield FieldError(f"{_ROUTE}.http has both refs and spec", _ROUTE, "remove one of them")
    if http.get("refs") and "gateway" in router and not gateways:
        remedy = "remove spec.router.gateway, or name the routes' Gateways in its refs"
        yield FieldError(f"{_ROUTE}.http.refs cannot use the default gateway", _ROUTE, remedy)
    parents = get_mapping(http, "spec").get("parentRefs")
    if gateways and parents and _identify(gateways, namespace) != _identify(parents, namespace):
        message = f"{_ROUTE}.http.spec.parentRefs differ from spec.router.gateway.refs"
        yield FieldError(message, _ROUTE, "remove the parentRefs")
    if ("group" in route) != ("weight" in route):
        yield FieldError(f"{_ROUTE} has only one of group and weight", _ROUTE, "set both")
    if "group" in route and (problem := dns.label_fault(route["group"])):
        yield FieldError(f"{_ROUTE}.group: {problem}", f"{_ROUTE}.group", "use a DNS label")
    if "group" in route and (http.get("refs") or "ingress" in router):
        remedy = f"remove {_ROUTE}.http.refs and spec.router.ingress, or leave the group"
        yield FieldError("a traffic group needs the route that KServe manages", _ROUTE, remedy)


def _identify(references: object, namespace: str) -> set[tuple[str, str]]:
    items = references if isinstance(references, list) else ()
    return {
        (str(item.get("namespace") or namespace), str(item.get("name")))
        for item in items
        if isinstance(item, dict)
    }
