"""Models and parsers for KServe's `inferenceservice-config` ConfigMap.

Keys keep KServe's names; ingressctl's extensions are off by default. As in Go's JSON decoder, keys
match case-insensitively, the last duplicate wins, and unknown keys are ignored. Results are cached
by input text, because all services share one configuration.
"""

import json
import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Annotated, Any, ClassVar, Literal

from pydantic import (
    AfterValidator,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    Field,
    StrictBool,
    StrictStr,
    ValidationError,
)

from ingressctl.api import dns, gateway_features
from ingressctl.api.formats import quantities
from ingressctl.api.formats.go import gotemplate
from ingressctl.api.formats.messages import pydantic_errors
from ingressctl.api.formats.network import key_servers, url_paths
from ingressctl.api.kserve import modes, releases, upstream
from ingressctl.api.kserve.config.cors import CorsConfig
from ingressctl.api.kserve.config.tenants import TenantPolicy
from ingressctl.api.kserve.inferenceservices import SOURCE_URI_ANNOTATION
from ingressctl.api.kserve.kserve_controller import CONFIG_NAME

NAME = CONFIG_NAME


def _check_service_name(text: str) -> str:
    namespace, _, name = text.partition("/")
    if text and (dns.label_fault(namespace) or dns.label_fault(name)):
        raise ValueError("name a Service as <namespace>/<name>")
    return text


_ServiceName = Annotated[StrictStr, AfterValidator(_check_service_name)]
_MAX_MODEL_PATHS = 32
_ModelPath = Annotated[StrictStr, AfterValidator(url_paths.check_extra_path)]
_KeyServers = tuple[Annotated[StrictStr, AfterValidator(key_servers.check_server)], ...]

Strings = tuple[StrictStr, ...]
DEFAULT_TEMPLATE = "{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}"

_STOCK = upstream.load_settings(releases.STABLE).defaults
KSERVE_DEFAULTS: Mapping[str, Mapping[str, Any]] = {
    "ingress": _STOCK["ingress"],
    "inferenceService": {},  # without this key, KServe would copy all annotations to its routes
    "deploy": _STOCK["deploy"],
    "router": _STOCK["router"],
}
"""The configuration that KServe installs by default."""


class ConfigError(ValueError):
    """The configuration is invalid. The message matches KServe's where one exists."""


class ConfigModel(BaseModel):
    """The base of the models for the ConfigMap's keys."""

    model_config = ConfigDict(frozen=True, extra="ignore", populate_by_name=True, defer_build=True)

    null: ClassVar[Any] = None
    """The value that JSON null stands for. None treats the key as absent."""


def _apply_to_both_modes(value: object) -> object:
    if isinstance(value, list):
        return {"Standard": value, "Knative": value}
    if isinstance(value, dict):
        return value
    raise ValueError('expected a list of providers, such as ["gateway_api"]')


_ProvidersByMode = Annotated[
    dict[Literal["Standard", "Knative"], Strings], BeforeValidator(_apply_to_both_modes)
]


class IngressConfig(ConfigModel):
    """The `ingress` key. The last group of fields are ingressctl extensions.

    `ingressGateways`: the public gateways that services can select; replaces `ingressGateway`.
    `pathTemplateHosts`: hosts for path-based routes; replaces `ingressDomain`.
    `httpRoutePathMatchType`: set to PathPrefix to avoid regular expressions.
    `gatewayImplementation`: the Gateway API implementation of `kserveIngressGateway`'s class.
    `httpProxyClassName`: the class of HTTPProxies, if it differs from `ingressClassName`.
    `ingressTLSSecretName`: the TLS Secret in each service's namespace.
    `ingressAnnotations`: applied to generated Ingresses.
    `provider`: the provider for each deployment mode, such as {"Standard": "envoy"}.
    `additionalProviders`: providers that serve the same hosts during a move, as a list or by mode.
    `gatewayCertificates`: the TLS Secrets (``namespace/name``) of the built-in gateway.
    `httpsRedirect`: whether public hosts redirect plain HTTP to HTTPS.
    `cors`: the CORS policy of public hosts.
    `tenants`: the hosts, model names and annotations that namespaces may use.
    `jwtKeyServers`: the URL prefixes from which services may fetch JWT signing keys.
    `modelHost`: the host at which the built-in gateway serves all language models.
    `modelMaxRequestMiB`: the largest request body that the model host accepts.
    `modelExtraPaths`: further paths that the model host forwards.
    `secondHop`: the Service (``namespace/name``) of the built-in gateway behind another gateway.
    """

    enableGatewayApi: StrictBool = False
    kserveIngressGateway: StrictStr = ""
    ingressGateway: StrictStr = ""
    localGateway: StrictStr = ""
    localGatewayService: StrictStr = ""
    knativeLocalGatewayService: StrictStr = ""
    ingressDomain: StrictStr = ""
    additionalIngressDomains: Strings = ()
    ingressClassName: StrictStr | None = None
    domainTemplate: StrictStr = ""
    urlScheme: StrictStr = ""
    pathTemplate: StrictStr = ""
    disableIstioVirtualHost: StrictBool = False
    disableIngressCreation: StrictBool = False
    disableHTTPRouteTimeout: StrictBool = False
    enableLLMInferenceServiceTLS: StrictBool = False
    modelBasedRoutingHeaderName: StrictStr = ""
    modelBasedRoutingMode: StrictStr = ""
    loraModelRoutingStrategy: StrictStr = ""
    routeRuleNaming: StrictStr = ""

    ingressGateways: Strings = ()
    pathTemplateHosts: Strings = ()
    httpRoutePathMatchType: Literal["RegularExpression", "PathPrefix"] = "RegularExpression"
    gatewayImplementation: gateway_features.ImplementationName = ""
    httpProxyClassName: StrictStr = ""
    ingressTLSSecretName: StrictStr = ""
    ingressAnnotations: dict[StrictStr, StrictStr] = Field(default_factory=dict)
    provider: dict[StrictStr, StrictStr] = Field(default_factory=dict)
    additionalProviders: _ProvidersByMode = Field(default_factory=dict)
    gatewayCertificates: Strings = ()
    httpsRedirect: StrictBool = False
    cors: CorsConfig | None = None
    tenants: tuple[TenantPolicy, ...] = ()
    jwtKeyServers: _KeyServers = ()
    modelHost: StrictStr = ""
    modelMaxRequestMiB: int = Field(default=16, strict=True, ge=1, le=256)
    modelExtraPaths: tuple[_ModelPath, ...] = Field(default=(), max_length=_MAX_MODEL_PATHS)
    secondHop: _ServiceName = ""

    @property
    def gateways(self) -> tuple[str, ...]:
        """The public Istio gateways."""
        return self.ingressGateways or ((self.ingressGateway,) if self.ingressGateway else ())


class DeployConfig(ConfigModel):
    """The `deploy` key."""

    defaultDeploymentMode: StrictStr = ""
    deploymentRolloutStrategy: dict[str, Any] = Field(default_factory=dict)


class ServiceConfig(ConfigModel):
    """The `service` key."""

    serviceClusterIPNone: StrictBool = False


class ResourceConfig(ConfigModel):
    """Default requests and limits for custom containers. An empty string means unset."""

    cpuLimit: StrictStr = ""
    memoryLimit: StrictStr = ""
    cpuRequest: StrictStr = ""
    memoryRequest: StrictStr = ""


class InferenceServiceConfig(ConfigModel):
    """The `inferenceService` key."""

    serviceAnnotationDisallowedList: Strings = ()
    serviceLabelDisallowedList: Strings = ()
    resource: ResourceConfig = ResourceConfig()


class AutoscalerConfig(ConfigModel):
    """The `autoscaler` key. The ConfigMap gives the seconds as strings."""

    scaleUpStabilizationWindowSeconds: int | None = None
    scaleDownStabilizationWindowSeconds: int | None = None


class CollectorConfig(ConfigModel):
    """The `opentelemetryCollector` key."""

    scrapeInterval: StrictStr = "5s"
    metricReceiverEndpoint: StrictStr = "keda-otel-scaler.keda.svc:4317"
    metricScalerEndpoint: StrictStr = ""
    resource: ResourceConfig = ResourceConfig()


class ArtConfig(ConfigModel):
    """The image and default tag for ART explainers."""

    image: StrictStr = "kserve/art-explainer"
    defaultImageVersion: StrictStr = "latest"


class ExplainersConfig(ConfigModel):
    """The `explainers` key."""

    art: ArtConfig = ArtConfig()


class SecurityConfig(ConfigModel):
    """The `security` key."""

    autoMountServiceAccountToken: StrictBool | None = None


class RouterHeaders(ConfigModel):
    """Client headers that the router forwards to steps.

    KServe decodes this into a map of lists, so null is an empty list and not an absent key.
    """

    null: ClassVar[Any] = ()

    propagate: Strings | None = None


class RouterConfig(ConfigModel):
    """The `router` key, which configures InferenceGraph pods.

    Two fields are ingressctl extensions. `graphSource: ConfigMap` mounts the graph, which
    KServe passes as an argument. `command` overrides the image's entrypoint.
    """

    image: StrictStr = ""
    memoryRequest: StrictStr = ""
    memoryLimit: StrictStr = ""
    cpuRequest: StrictStr = ""
    cpuLimit: StrictStr = ""
    headers: RouterHeaders = RouterHeaders()
    imagePullPolicy: StrictStr = ""
    imagePullSecrets: Strings = ()

    graphSource: Literal["Argument", "ConfigMap"] = "Argument"
    command: Strings = ()


BUILT_IN_ANNOTATIONS = (
    "autoscaling.knative.dev/min-scale",
    "autoscaling.knative.dev/max-scale",
    SOURCE_URI_ANNOTATION,
    "kubectl.kubernetes.io/last-applied-configuration",
    "modelFormat",
)
BUILT_IN_LABELS = ("networking.knative.dev/visibility",)


def decode(text: str, *, key: str) -> dict[str, Any]:
    """Decode a key's JSON object, treating null as empty. Raises ConfigError."""
    try:
        value = json.loads(text, parse_constant=_reject_constant)
    except (ValueError, RecursionError) as error:
        raise ConfigError(f"unable to parse {key} config json: {error}") from None
    if value is None:
        return {}
    if not isinstance(value, dict):
        raise ConfigError(f"unable to parse {key} config json: it must be an object")
    return value


def _reject_constant(name: str) -> None:
    """Reject NaN and Infinity, which Python's decoder accepts but Go's does not."""
    raise ValueError(f"{name} is not a valid JSON value")


def fold_keys(model: type[BaseModel], values: Mapping[str, Any]) -> dict[str, Any]:
    """Match keys to the model's fields case-insensitively.

    The last duplicate wins, and duplicate objects are merged. A null value is dropped unless the
    model defines `null`.
    """
    spelling = {name.lower(): name for name in model.model_fields}
    folded: dict[str, Any] = {}
    for name, raw_value in values.items():
        value = getattr(model, "null", None) if raw_value is None else raw_value
        known = spelling.get(name.lower())
        if known is None or value is None:
            continue
        new, old = _fold_inner(model.model_fields[known].annotation, value), folded.get(known)
        folded[known] = {**old, **new} if isinstance(old, dict) and isinstance(new, dict) else new
    return folded


def _fold_inner(annotation: Any, value: Any) -> Any:
    nested = isinstance(annotation, type) and issubclass(annotation, BaseModel)
    return fold_keys(annotation, value) if nested and isinstance(value, dict) else value


def _load[C: BaseModel](model: type[C], text: str | None, *, key: str) -> C:
    return model() if text is None else validate(model, decode(text, key=key), key=key)


def find_domains(text: str | None) -> tuple[str, ...]:
    """Return the main and additional domains in the `ingress` key, unless they are unreadable."""
    try:
        ingress = _load_ingress_fields(text, "ingressDomain", "additionalIngressDomains")
    except ConfigError:
        return ()
    return (ingress.ingressDomain, *ingress.additionalIngressDomains)


def _load_ingress_fields(text: str | None, *names: str) -> IngressConfig:
    """Load only the named fields of the `ingress` key, so that errors in others are ignored."""
    values = {} if text is None else decode(text, key="ingress")
    wanted = {name.lower() for name in names}
    selected = {name: value for name, value in values.items() if name.lower() in wanted}
    return validate(IngressConfig, selected, key="ingress")


def _load_valid_fields(text: str | None, *names: str) -> IngressConfig:
    """Call `_load_ingress_fields`, but return the defaults if one of the fields is invalid."""
    try:
        return _load_ingress_fields(text, *names)
    except ConfigError:
        return IngressConfig()


def validate[C: BaseModel](model: type[C], values: Mapping[str, Any], *, key: str) -> C:
    """Convert a key's decoded JSON to its model. Raises ConfigError."""
    try:
        return model.model_validate(fold_keys(model, values))
    except ValidationError as error:
        raise ConfigError(list_type_errors(error, key=key)[0][1]) from None


def list_type_errors(error: ValidationError, *, key: str) -> tuple[tuple[str, str], ...]:
    """Return the field path and KServe-style message for each value of the wrong type."""
    found = []
    for problem in error.errors(include_url=False):
        path = ".".join(str(part) for part in problem["loc"])
        message = pydantic_errors.get_message(problem)
        found.append((path, f"unable to parse {key} config json: {path}: {message}"))
    return tuple(found)


@lru_cache(maxsize=64)
def parse_ingress(text: str | None, *, gateway_optional: bool) -> IngressConfig:
    """Parse the `ingress` key, or return the defaults if `text` is None.

    `gateway_optional` allows ingressGateway, which only VirtualServices need, to be unset. Raises
    ConfigError for the first problem in KServe's order.
    """
    config = _load(IngressConfig, text, key="ingress")
    if text is not None:
        _check_gateway_api(config)
        if not config.gateways and not gateway_optional:
            raise ConfigError("invalid ingress config - ingressGateway is required")
        _check_path_template(config)
        _check_gateway_certificates(config)
        _check_model_host(config)
        if not config.knativeLocalGatewayService:
            config = config.model_copy(
                update={"knativeLocalGatewayService": config.localGatewayService}
            )
    return config.model_copy(
        update={
            "ingressDomain": config.ingressDomain or "example.com",
            "domainTemplate": config.domainTemplate or DEFAULT_TEMPLATE,
            "urlScheme": config.urlScheme or "http",
        }
    )


@lru_cache(maxsize=64)
def parse_ingress_alongside_kserve(text: str | None, *, gateway_optional: bool) -> IngressConfig:
    """Parse the `ingress` key, ignoring the settings that disable KServe's own routing."""
    return parse_ingress(text, gateway_optional=gateway_optional).model_copy(
        update={"disableIstioVirtualHost": False, "disableIngressCreation": False}
    )


@lru_cache(maxsize=64)
def parse_tenants(text: str | None) -> tuple[TenantPolicy, ...]:
    """Parse the tenant policies in the `ingress` key, whatever else is wrong with it."""
    return _load_ingress_fields(text, "tenants").tenants


@lru_cache(maxsize=64)
def parse_key_servers(text: str | None) -> tuple[str, ...]:
    """Parse the JWT key servers in the `ingress` key, whatever else is wrong with it."""
    return _load_ingress_fields(text, "jwtKeyServers").jwtKeyServers


@lru_cache(maxsize=64)
def find_model_host(text: str | None) -> str:
    """Return the model host in the `ingress` key, or "" if it is unset or unreadable."""
    return _load_valid_fields(text, "modelHost").modelHost


@lru_cache(maxsize=64)
def find_second_hop(text: str | None) -> str:
    """Return the second hop's Service in the `ingress` key, or "" if it is unset or unreadable."""
    return _load_valid_fields(text, "secondHop").secondHop


@lru_cache(maxsize=64)
def find_ingress_annotations(text: str | None) -> Mapping[str, str]:
    """Return `ingressAnnotations` of the `ingress` key, or nothing if it is unreadable."""
    return _load_valid_fields(text, "ingressAnnotations").ingressAnnotations


@lru_cache(maxsize=64)
def find_shared_local_gateway(text: str | None) -> str:
    """Return the host of Knative's local gateway if several providers forward to it, or ""."""
    names = ("additionalProviders", "knativeLocalGatewayService", "localGatewayService")
    ingress = _load_valid_fields(text, *names)
    host = ingress.knativeLocalGatewayService or ingress.localGatewayService
    return host if ingress.additionalProviders.get("Knative") else ""


@lru_cache(maxsize=64)
def find_url_scheme(text: str | None) -> str:
    """Return `urlScheme` in the `ingress` key, or "" if it is unset or unreadable."""
    try:
        return parse_ingress(text, gateway_optional=True).urlScheme
    except ConfigError:
        return ""


@lru_cache(maxsize=64)
def load_gateway_implementation(text: str | None) -> IngressConfig | None:
    """Return the implementation and the Gateways in the `ingress` key, or None if it names none.

    Errors in the key's other fields are ignored. Raises ConfigError.
    """
    if text is None or "gatewayimplementation" not in text.lower():
        return None
    fields = ("kserveIngressGateway", "ingressGateways", "localGateway", "gatewayImplementation")
    return _load_ingress_fields(text, *fields)


def _check_gateway_certificates(config: IngressConfig) -> None:
    for item in config.gatewayCertificates:
        namespace, _, name = item.partition("/")
        if dns.label_fault(namespace) or dns.subdomain_fault(name):
            raise ConfigError(
                f"invalid ingress config - gatewayCertificates: {item[:100]!r} must name a Secret "
                "as <namespace>/<name>"
            )


def _check_model_host(config: IngressConfig) -> None:
    host, prefix = config.modelHost, "invalid ingress config - modelHost"
    if host and (problem := dns.subdomain_fault(host)):
        raise ConfigError(f"{prefix}: {host[:100]!r} is not a host name: {problem}")
    shared = (config.pathTemplateHosts or (config.ingressDomain,)) if config.pathTemplate else ()
    if host in map(str.lower, shared):
        raise ConfigError(f"{prefix}: {host} also serves pathTemplate; use a host of its own")


def _check_gateway_api(config: IngressConfig) -> None:
    if not config.enableGatewayApi:
        return
    prefix = "invalid ingress config - kserveIngressGateway"
    if not config.kserveIngressGateway:
        raise ConfigError(f"{prefix} is required")
    parts = config.kserveIngressGateway.split("/")
    if len(parts) != 2:
        raise ConfigError(f"{prefix} should be in the format <namespace>/<name>")
    for part, part_name in zip(parts, ("namespace", "name"), strict=True):
        problem = dns.label_fault(part)
        if problem:
            raise ConfigError(f"{prefix} gateway {part_name} is invalid: {problem}")


def _check_path_template(config: IngressConfig) -> None:
    if not config.pathTemplate:
        return
    problem = find_template_error(config.pathTemplate)
    if problem:
        raise ConfigError(f"invalid ingress config - unable to parse pathTemplate: {problem}")
    if not config.ingressDomain:
        raise ConfigError(
            "invalid ingress config - ingressDomain is required if pathTemplate is given"
        )


def find_template_error(template: str) -> str:
    """Return the template's syntax error, or "" if it parses."""
    if gotemplate.is_plain(template):
        return ""  # avoids the slow import of the template engine
    try:
        gotemplate.parse(template, frozenset())
    except gotemplate.TemplateError as error:
        return "" if "can't evaluate field" in str(error) else str(error)
    return ""


@lru_cache(maxsize=64)
def parse_default_mode(text: str | None) -> str:
    """Return the default deployment mode from the `deploy` key, or "" if it is absent."""
    if text is None:
        return ""
    mode = _load(DeployConfig, text, key="deploy").defaultDeploymentMode
    if not mode:
        raise ConfigError("invalid deploy config - defaultDeploymentMode is required")
    mode = modes.normalize(mode)
    if mode not in modes.NAMES:
        raise ConfigError(
            f"invalid deployment mode {mode!r}. Supported modes are Knative, Standard, ModelMesh"
        )
    return mode


@lru_cache(maxsize=64)
def parse_rollout_strategy(text: str | None, *, numbers: bool) -> Mapping[str, str | int]:
    """Return the configured maxSurge and maxUnavailable if the default mode is Standard.

    KServe copies both to the Deployment as strings. `numbers` converts counts to integers.
    """
    if parse_default_mode(text) != "Standard":
        return {}
    strategy = _load(DeployConfig, text, key="deploy").deploymentRolloutStrategy
    rollout = strategy.get("defaultRollout")
    if not isinstance(rollout, dict):
        return {}
    fields = ("maxSurge", "maxUnavailable")
    chosen = {field: str(rollout[field]) for field in fields if rollout.get(field)}
    return {
        field: int(value) if numbers and re.fullmatch("[0-9]+", value) else value
        for field, value in chosen.items()
    }


@lru_cache(maxsize=64)
def parse_router(text: str | None) -> RouterConfig:
    """Parse the `router` key. All four resource quantities are required."""
    prefix = "Failed to parse resource configuration for router"
    needed = "InferenceGraphs need its image, memoryRequest, memoryLimit, cpuRequest and cpuLimit"
    if text is None:
        raise ConfigError(f"{prefix}: the key router is missing; {needed}")
    config = _load(RouterConfig, text, key="router")
    for field in ("memoryRequest", "memoryLimit", "cpuRequest", "cpuLimit"):
        value = getattr(config, field)
        if not value:
            raise ConfigError(f"{prefix}: {field} is missing; {needed}")
        if quantities.parse_quantity(value) is None:
            raise ConfigError(f"{prefix}: {field} is {value!r}, which is not a valid quantity")
    return config


@lru_cache(maxsize=64)
def parse_service(text: str | None) -> ServiceConfig:
    """Parse the `service` key, falling back to defaults on error as KServe does."""
    try:
        return _load(ServiceConfig, text, key="service")
    except ConfigError:
        return ServiceConfig()


@lru_cache(maxsize=64)
def parse_inference_service(text: str | None) -> InferenceServiceConfig:
    """Parse the `inferenceService` key."""
    return _load(InferenceServiceConfig, text, key="inferenceService")


@lru_cache(maxsize=64)
def parse_autoscaler(text: str | None) -> AutoscalerConfig:
    """Parse the `autoscaler` key."""
    return _load(AutoscalerConfig, text, key="autoscaler")


@lru_cache(maxsize=64)
def parse_collector(text: str | None) -> CollectorConfig:
    """Parse the `opentelemetryCollector` key."""
    return _load(CollectorConfig, text, key="opentelemetryCollector")


@lru_cache(maxsize=64)
def parse_explainers(text: str | None) -> ExplainersConfig:
    """Parse the `explainers` key."""
    return _load(ExplainersConfig, text, key="explainers")


@lru_cache(maxsize=64)
def parse_security(text: str | None) -> SecurityConfig:
    """Parse the `security` key. As in KServe, an empty string gives the defaults."""
    return _load(SecurityConfig, text, key="security") if text else SecurityConfig()


@lru_cache(maxsize=64)
def parse_disallowed_metadata(
    text: str | None, *, always: bool
) -> tuple[frozenset[str], frozenset[str]]:
    """Return the annotations and labels that must not be propagated to routes.

    If the `inferenceService` key is absent, KServe filters nothing. `always` applies the built-in
    lists in that case too.
    """
    config = parse_inference_service(text)
    if text is None and not always:
        return frozenset(), frozenset()
    return (
        frozenset((*BUILT_IN_ANNOTATIONS, *config.serviceAnnotationDisallowedList)),
        frozenset((*BUILT_IN_LABELS, *config.serviceLabelDisallowedList)),
    )


EXAMPLE_KEY = "_example"
