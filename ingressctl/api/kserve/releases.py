"""KServe's releases, and the features in which they differ.

This table has what a release does. What it declares, such as its fields and defaults, is generated
from its tag and read through `api.kserve.upstream`. ingressctl's own controller has every feature,
so a behavior that a release gave up is a feature which that release drops. A fix that ingressctl
had first is not a feature: its compatibility switch names the release that adopted it.
"""

import re
from collections.abc import Iterator
from enum import Enum
from functools import lru_cache
from typing import Literal

from ingressctl.api.records import Record

DEVELOPMENT = "master"
"""The name of KServe's development branch, which is predicted as the newest known release."""

_VERSION = re.compile(r"v?(\d{1,4})\.(\d{1,4})(?:\.(?:(\d{1,4})|[x*]))?(?:[-+][\w.+-]{1,64})?")
_LAST_PATCH = 10_000
_NO_FIELD = "the field is rejected or ignored"


class Feature(Enum):
    """A behavior that some release lacks, with what that release does instead.

    ingressctl beside KServe writes the routes, so it supplies the features of the part "routes".
    """

    PATH_ROUTE = (
        "routes",
        "the HTTPRoute `NAME-path` for `pathTemplate`",
        "the model receives the prefix, and one service gets all other requests to the shared host",
    )
    ROUTE_OWNER_CHECK = (
        "routes",
        "leaving an HTTPRoute to its controller (`HTTPRouteConflict`)",
        "the route is overwritten",
    )
    MODEL_ROUTING_ONLY = (
        "workloads",
        "`model-based-routing-only`",
        "the annotation is ignored, so the paths keep answering",
    )
    MEDIA_RULES = (
        "workloads",
        "limiting an LLM's rules for audio and images to its omni runtime",
        "the preset has no such rules, and those of a user stay",
    )
    GROUP_POOL_V1 = (
        "workloads",
        "a user's own InferencePool v1 in a traffic group",
        "the route names the pool in the older API group",
    )
    MODEL_ROUTING_MARK = (
        "workloads",
        "requiring `model-based-routing-enabled` of an LLM",
        "the rules for the model header apply to every service",
    )
    CLEAN_MODEL_PATH = (
        "workloads",
        "cleaning a model's name for its path",
        "a name that starts with a slash makes the HTTPRoute invalid",
    )
    CANARY_MODEL_NAME = (
        "workloads",
        "adding `model.name` to a canary",
        "an update is rejected unless the canary's model has a name",
    )
    TRACING = "workloads", "applying `spec.tracing` to the pods", "the pods export no traces"
    REPLACED_ARGUMENTS = (
        "workloads",
        "replacing a runtime's argument with the service's",
        "the server gets both, the runtime's first",
    )
    KEDA_TARGET_TYPES = (
        "workloads",
        "the target type of an External metric or a PodMetric",
        "`target.value` is required, and counts as an average per pod",
    )
    SERVER_SETTINGS = (
        "workloads",
        "`modelVolumeSource`, and the server's credentials for the download",
        "the storage initializer gets an emptyDir, and neither `HF_TOKEN` nor an AWS identity",
    )
    INTERNAL_STORAGE = (
        "workloads",
        "an http(s) `storageUri` in the cluster or on a private address",
        "the service is rejected, and a stored one is no longer updated",
    )
    TRACING_CHECK = "workloads", "validating `spec.tracing`", _NO_FIELD
    FIXED_KEDA_REPLICAS = (
        "workloads",
        "fixed replicas for a KEDA component without `autoScaling`",
        "every reconcile fails",
    )
    UNUSED_KEDA_CLASS = (
        "workloads",
        "accepting the class `keda` without any `autoScaling`",
        "the service is rejected, even in Knative mode",
    )
    DECLARED_PROBE_PORT = (
        "workloads",
        "a default readiness probe for the declared port",
        "the probe goes to the port in `--http_port`",
    )
    LAST_PORT_ARGUMENT = (
        "workloads",
        "overriding a runtime's `--http_port`",
        "the default readiness probe goes to the runtime's port, so the pod is never ready",
    )
    LENIENT_METRICS = (
        "workloads",
        "accepting incomplete `autoScaling.metrics`",
        "a metric needs its type, and the target field of that type",
    )
    CANARY_WEIGHTS = "routes", "a traffic share for `spec.canary`", "a canary gets no traffic"
    READY_CANARY_REPLICAS = (
        "workloads",
        "counting only ready canaries",
        "every canary takes its replicas from the predictor at once",
    )
    FIXED_PREDICTOR_HOST = (
        "routes",
        "a predictor host that outlasts a rename",
        "the predictor's HTTPRoute and host include `spec.predictor.name`",
    )
    HEADLESS_TARGET_PORT = (
        "routes",
        "the model's own port in a headless address",
        "the address has port 8080, or no port",
    )
    ROUTE_LENGTH_COMPARISON = (
        "workloads",  # ingressctl's own routes never have this behavior
        "removing additional rules and backends from an HTTPRoute",
        "they stay; releases before 0.16 also removed them",
    )
    KEPT_WORKERS = (
        "workloads",
        "keeping the workers of a multi-node predictor",
        "each reconcile deletes them, so the model never starts; releases before 0.20 kept them",
    )
    CANARY_FIELDS = "workloads", "`spec.canary` or `spec.predictor.name`", _NO_FIELD
    VLLM_RUNTIME = "workloads", "the runtime `kserve-vllmserver`", "vLLM has no default runtime"
    NORMALIZED_MODE = (
        "workloads",
        "accepting either name of the mode in an update",
        "the annotation must equal `status.deploymentMode` as text",
    )
    COMPLETE_SPLITTER = (
        "workloads",
        "a Splitter that routes every request",
        "one request in 101 reaches no step and fails",
    )
    GRPC_RULE = "routes", "an HTTPRoute rule for the gRPC port", "all requests go to port 80"
    OPTIONAL_ROUTE_TIMEOUT = (
        "routes",
        "`disableHTTPRouteTimeout`",
        "routes have the component's timeout, or 60s",
    )
    HTTP_ADDRESS = (
        "routes",
        "plain HTTP in a Standard-mode `status.address`",
        "the address has the scheme `urlScheme`",
    )
    BLOCKED_ENV = "workloads", "rejecting the variable `PYTHONPATH`", "the variable is accepted"
    HEADLESS_PORT = "routes", "a port in a headless address", "the address has no port"
    FORMAT_ANNOTATION = "workloads", "the annotation `modelFormat`", "the webhook does not add it"
    MODE_REWRITE = (
        "workloads",
        "rewriting `RawDeployment` and `Serverless` in the annotation",
        "the annotation stays as it is written",
    )
    OPTIONAL_ISTIO = (
        "routes",
        "Knative mode without Istio's CRDs",
        "the service never becomes ready, unless `disableIstioVirtualHost` is set",
    )
    NEW_MODE_NAMES = (
        "workloads",
        "the mode name `Standard` or `Knative`",
        "the default mode applies instead, and such a default is invalid",
    )
    FULL_STOP = (
        "workloads",
        "stopping a Standard-mode service or a graph",
        "its pods keep running and its hosts keep answering",
    )
    RUNTIME_WATCH = (
        "workloads",
        "applying a runtime's edit to its services",
        "their pods change only at each service's next reconcile",
    )
    PARTIAL_ROUTE_COMPARISON = (
        "workloads",  # ingressctl's own routes never have this behavior
        "leaving additional hosts and fields in an HTTPRoute",
        "KServe removes them",
    )
    OPTIONAL_AUTO_UPDATE = "workloads", "`disable-auto-update`", "the annotation is ignored"
    PLAIN_NAMES = (
        "workloads",
        "dropping the suffix `-default`",
        "an existing `NAME-predictor-default` and its host stay in use",
    )
    MODEL_NAME_CHECK = "workloads", "rejecting `spec.predictor.model.name`", "the field is accepted"
    KNATIVE_STOP = (
        "workloads",
        "stopping a Knative-mode service",
        "its pods keep running and its hosts keep answering",
    )
    RECORDED_MODE = (
        "workloads",
        "`status.deploymentMode`",
        "the annotation or the default can change the mode of a running service",
    )
    GATEWAY_API = "routes", "`enableGatewayApi`", "Standard mode has only an Ingress"
    METADATA_LISTS = (
        "workloads",
        "a configured list of labels or annotations that are not copied",
        "only the built-in lists apply",
    )
    HEADLESS_SERVICES = "workloads", "`serviceClusterIPNone`", "every Service has a cluster IP"
    GRAPH_KIND_LABEL = "workloads", "the label `serving.kserve.io/kind`", "routers lack it"
    MULTI_NODE = "workloads", "`workerSpec`", _NO_FIELD
    PATH_EXPLAIN = (
        "routes",
        "reaching the explainer under `pathTemplate` in Knative mode",
        "`:explain` goes to the transformer or the predictor",
    )
    MESH_GATEWAY = "routes", "binding the VirtualService to `mesh`", "only the gateways have it"
    KNATIVE_GATEWAY_SERVICE = (
        "routes",
        "`knativeLocalGatewayService`",
        "the destination is `localGatewayService`",
    )
    SERVICE_HEADERS = "routes", "setting the headers `KServe-Isvc-*`", "they are not set"
    OPTIONAL_INGRESS_SERVICE = (
        "workloads",
        "omitting `ingressService`",
        "the configuration is invalid without it",
    )
    TOKEN_AUTOMOUNT = (
        "workloads",
        "`autoMountServiceAccountToken`",
        "the webhook leaves the token mounted",
    )

    def __init__(self, part: Literal["routes", "workloads"], title: str, fallback: str) -> None:
        self.part = part
        self.title = title
        self.fallback = fallback

    @property
    def since(self) -> str:
        """The latest release that added the feature."""
        return next(row.name for row in reversed(_ROWS) if self in row.adds)

    @property
    def dropped_in(self) -> str:
        """The release from which on every release lacks the feature, or ""."""
        if self not in NEWEST.lacking:
            return ""
        return next(row.name for row in reversed(_ROWS) if self in row.drops)


Features = frozenset[Feature]
NO_FEATURES: Features = frozenset()


class _Row(Record):
    """A release's changes since the previous one, and the tag that its data is generated from."""

    name: str
    tag: str
    adds: tuple[Feature, ...] = ()
    drops: tuple[Feature, ...] = ()


_ROWS = (
    _Row(
        "0.13",
        "v0.13.1",
        adds=(
            Feature.ROUTE_LENGTH_COMPARISON,
            Feature.INTERNAL_STORAGE,
            Feature.UNUSED_KEDA_CLASS,
            Feature.DECLARED_PROBE_PORT,
            Feature.LAST_PORT_ARGUMENT,
            Feature.LENIENT_METRICS,
        ),
    ),
    _Row(
        "0.14",
        "v0.14.1",
        adds=(
            Feature.PATH_EXPLAIN,
            Feature.MESH_GATEWAY,
            Feature.KNATIVE_GATEWAY_SERVICE,
            Feature.SERVICE_HEADERS,
            Feature.OPTIONAL_INGRESS_SERVICE,
            Feature.TOKEN_AUTOMOUNT,
            Feature.MULTI_NODE,
            Feature.KEPT_WORKERS,
        ),
    ),
    _Row(
        "0.15.0",
        "v0.15.0",
        adds=(
            Feature.GATEWAY_API,
            Feature.METADATA_LISTS,
            Feature.HEADLESS_SERVICES,
            Feature.GRAPH_KIND_LABEL,
        ),
        drops=(Feature.LENIENT_METRICS,),
    ),
    _Row("0.15.1", "v0.15.2", adds=(Feature.KNATIVE_STOP, Feature.RECORDED_MODE)),
    _Row(
        "0.16",
        "v0.16.0",
        adds=(
            Feature.NEW_MODE_NAMES,
            Feature.FULL_STOP,
            Feature.RUNTIME_WATCH,
            Feature.PARTIAL_ROUTE_COMPARISON,
            Feature.OPTIONAL_AUTO_UPDATE,
            Feature.PLAIN_NAMES,
            Feature.MODEL_NAME_CHECK,
        ),
        drops=(Feature.ROUTE_LENGTH_COMPARISON,),
    ),
    _Row(
        "0.17",
        "v0.17.1",
        adds=(
            Feature.HEADLESS_PORT,
            Feature.FORMAT_ANNOTATION,
            Feature.MODE_REWRITE,
            Feature.OPTIONAL_ISTIO,
        ),
    ),
    _Row(
        "0.18",
        "v0.18.1",
        adds=(
            Feature.GRPC_RULE,
            Feature.OPTIONAL_ROUTE_TIMEOUT,
            Feature.HTTP_ADDRESS,
            Feature.BLOCKED_ENV,
        ),
    ),
    _Row("0.19", "v0.19.0", adds=(Feature.NORMALIZED_MODE, Feature.COMPLETE_SPLITTER)),
    _Row(
        "0.20",
        "v0.20.0",
        adds=(
            Feature.MODEL_ROUTING_MARK,
            Feature.CANARY_FIELDS,
            Feature.VLLM_RUNTIME,
            Feature.CANARY_MODEL_NAME,
        ),
        drops=(Feature.KEPT_WORKERS,),
    ),
    _Row(
        "0.21",
        "v0.21.0",
        adds=(
            Feature.CANARY_WEIGHTS,
            Feature.READY_CANARY_REPLICAS,
            Feature.FIXED_PREDICTOR_HOST,
            Feature.HEADLESS_TARGET_PORT,
            Feature.ROUTE_LENGTH_COMPARISON,
            Feature.KEPT_WORKERS,
            Feature.TRACING_CHECK,
            Feature.FIXED_KEDA_REPLICAS,
        ),
        drops=(
            Feature.CANARY_MODEL_NAME,
            Feature.UNUSED_KEDA_CLASS,
            Feature.DECLARED_PROBE_PORT,
            Feature.LAST_PORT_ARGUMENT,
        ),
    ),
    _Row(
        "0.22",
        "v0.22.0-rc1",
        adds=(
            Feature.PATH_ROUTE,
            Feature.ROUTE_OWNER_CHECK,
            Feature.MODEL_ROUTING_ONLY,
            Feature.CLEAN_MODEL_PATH,
            Feature.MEDIA_RULES,
            Feature.GROUP_POOL_V1,
            Feature.TRACING,
            Feature.REPLACED_ARGUMENTS,
            Feature.KEDA_TARGET_TYPES,
            Feature.SERVER_SETTINGS,
            Feature.LAST_PORT_ARGUMENT,
        ),
        drops=(Feature.PARTIAL_ROUTE_COMPARISON, Feature.INTERNAL_STORAGE),
    ),
)


class Release(Record):
    """A row of the table. It also stands for the versions up to the next row."""

    name: str
    tag: str
    lacking: Features


def _list_releases() -> Iterator[Release]:
    lacking = frozenset(Feature)
    for row in _ROWS:
        lacking = lacking.difference(row.adds).union(row.drops)
        yield Release(row.name, row.tag, lacking)


RELEASES = tuple(_list_releases())
OLDEST, NEWEST = RELEASES[0], RELEASES[-1]
STABLE = next(release for release in reversed(RELEASES) if "-" not in release.tag)
"""The newest release that is not a candidate. It is assumed where nothing states a release."""


def is_version(text: str) -> bool:
    """Return whether a text is a version such as ``v0.15.2`` or ``0.16``, or `DEVELOPMENT`."""
    return text == DEVELOPMENT or _VERSION.fullmatch(text) is not None


def is_too_old(version: str) -> bool:
    """Return whether a version precedes every release of the table."""
    return version != DEVELOPMENT and _parse(version, 0) < _parse(OLDEST.name, 0)


def is_too_new(version: str) -> bool:
    """Return whether a version follows every release of the table, as `DEVELOPMENT` does."""
    return version == DEVELOPMENT or _parse(version, 0) > _parse(NEWEST.name, _LAST_PATCH)


def is_at_least(version: str, name: str) -> bool:
    """Return whether a version is predicted as the release of this name, or as a later one."""
    return RELEASES.index(find(version)) >= RELEASES.index(find(name))


@lru_cache(maxsize=32)
def find(version: str) -> Release:
    """Return the row that predicts a version. Raises ValueError.

    ``0.15`` means its last patch, and "" means `STABLE`. An unknown version gets the nearest row.
    """
    if not version:
        return STABLE
    if is_too_new(version):
        return NEWEST
    number = _parse(version, _LAST_PATCH)
    return next((row for row in reversed(RELEASES) if _parse(row.name, 0) <= number), OLDEST)


def _parse(version: str, default_patch: int) -> tuple[int, int, int]:
    found = _VERSION.fullmatch(version)
    if found is None:
        raise ValueError(f"{version!r} is not a version of KServe")
    return int(found[1]), int(found[2]), int(found[3] or default_patch)
