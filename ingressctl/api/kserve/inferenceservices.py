"""A typed view of InferenceService v1beta1 for the reconciler.

Only the fields that reconciliation needs are declared; the raw object stays available. Admission
uses the full model in `models/inferenceservices.py`, and a test keeps the two consistent.
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

import msgspec

from ingressctl.api.formats.go.integers import Int32, Int64
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.messages import msgspec_errors
from ingressctl.api.kinds import CLUSTER_SERVING_RUNTIME, SERVING_RUNTIME
from ingressctl.api.kserve import modes
from ingressctl.api.refs import MAPPINGS, Owner, Raw, Ref, annotations_of, kind_of, owner_of, ref_of

GROUP = "serving.kserve.io"
KIND = (GROUP, "InferenceService")
OPTIONAL_COMPONENTS = ("transformer", "explainer")
COMPONENTS = ("predictor", *OPTIONAL_COMPONENTS)

MODE_ANNOTATION = "serving.kserve.io/deploymentMode"
STOP_ANNOTATION = "serving.kserve.io/stop"
SUSPEND = "suspend"
"""The field of the spec that stops a service too. No release of KServe acts on it yet."""
WORKERS_PATH = "spec.predictor.workerSpec"
SOURCE_URI_ANNOTATION = "internal.serving.kserve.io/storage-initializer-sourceuri"
"""The URI of the model that a pod loads."""
LEGACY_SUFFIX = "-default"
"""The end of the workloads' names under the first releases of KServe."""
LATEST_TAG, PREVIOUS_TAG = "latest", "prev"
STABLE_TAG = "stable"
"""The tag of the predictor in Standard mode."""
KNATIVE_TAGS = (LATEST_TAG, PREVIOUS_TAG)
TAG_ANNOTATION = "serving.kserve.io/enable-tag-routing"
DEFAULT_TAG_HEADER = "Knative-Serving-Tag"
GATEWAYS_ANNOTATION = "serving.kserve.io/ingress-gateways"
TLS_ANNOTATION = "serving.kserve.io/ingress-tls-secret"
OPENSHIFT_AUTH_ANNOTATION = "security.opendatahub.io/enable-auth"
KNATIVE_VISIBILITY = "networking.knative.dev/visibility"
KSERVE_VISIBILITY = "networking.kserve.io/visibility"
RETIRED_VISIBILITY = "serving.knative.dev/visibility"
"""Knative's former visibility label, which no longer has any effect."""
CLUSTER_LOCAL = "cluster-local"

FRAMEWORKS = (
    "sklearn",
    "tensorflow",
    "xgboost",
    "pytorch",
    "triton",
    "onnx",
    "huggingface",
    "pmml",
    "lightgbm",
    "paddle",
)
"""Framework keys in the order in which admission rewrites them."""


class FieldTypeError(ValueError):
    """A field has the wrong type. `path` looks like ``spec.predictor.timeout``."""

    def __init__(self, ref: Ref, path: str, text: str) -> None:
        super().__init__(f"{ref}: {path}: {text}")
        self.ref = ref
        self.path = path
        self.text = text


class Component(msgspec.Struct, frozen=True, gc=False):
    """The fields of a predictor, transformer or explainer that routing uses."""

    name: str | None = None
    timeout: Int64 | None = None
    minReplicas: Int32 | None = None
    maxReplicas: Int32 | None = None
    scaleTarget: Int32 | None = None
    scaleMetric: str | None = None
    containerConcurrency: Int64 | None = None
    canaryTrafficPercent: Int64 | None = None
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None
    model: dict[str, Any] | None = None
    containers: list[dict[str, Any]] | None = None
    workerSpec: dict[str, Any] | None = None
    logger: dict[str, Any] | None = None
    batcher: dict[str, Any] | None = None


class Canary(msgspec.Struct, frozen=True, gc=False):
    """One entry of spec.canary."""

    trafficPercent: Int64 = 0
    predictor: Component = Component()


class Spec(msgspec.Struct, frozen=True, gc=False):
    """The service's components. A transformer or explainer can be present but empty."""

    predictor: Component = Component()
    transformer: Component | None = None
    explainer: Component | None = None
    canary: list[Canary] | None = None
    suspend: bool | None = None


class Metadata(msgspec.Struct, frozen=True, gc=False):
    """The service's metadata, before any labels or annotations are filtered out."""

    name: str = ""
    namespace: str = ""
    uid: str = ""
    generation: int = 0
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None
    deletionTimestamp: Any = None


class _Document(msgspec.Struct, frozen=True, gc=False):
    metadata: Metadata
    spec: Spec = Spec()


class InferenceService:
    """An InferenceService with typed spec and metadata, next to its raw form.

    `owner` identifies the service in owner references. `components` starts with the predictor.
    `status` is the stored status, or empty if there is none. Under an old release of KServe, a
    service may be unable to stop, and its `legacy` components keep the suffix ``-default``.
    """

    __slots__ = (
        "annotations",
        "can_stop",
        "canaries",
        "components",
        "entry",
        "knows_canaries",
        "labels",
        "legacy",
        "meta",
        "name",
        "namespace",
        "owner",
        "raw",
        "recorded_mode",
        "ref",
        "spec",
        "status",
        "stopped",
    )

    def __init__(self, raw: Raw, *, can_stop: bool = True, legacy: Collection[str] = ()) -> None:
        self.raw, self.can_stop, self.legacy = raw, can_stop, legacy
        self.ref = ref_of(raw)
        try:
            document = msgspec.convert(raw, _Document)
        except msgspec.ValidationError as error:
            path, text = msgspec_errors.split(error)
            raise FieldTypeError(self.ref, path or "metadata", text) from None
        self.meta = document.metadata
        self.spec = document.spec
        self.name = self.meta.name
        self.namespace = self.meta.namespace
        self.labels: Mapping[str, str] = self.meta.labels or {}
        self.annotations: Mapping[str, str] = self.meta.annotations or {}
        self.owner: Owner = owner_of(raw)
        self.status: Mapping[str, Any] = sanitize_status(raw.get("status"))
        self.recorded_mode = modes.read_recorded(self.status)
        """The deployment mode in the status, or "" before the first reconcile."""
        self.components: tuple[tuple[str, Component], ...] = _list_components(self.spec)
        self.canaries: tuple[Canary, ...] = tuple(self.spec.canary or ())
        self.knows_canaries = bool(self.canaries) or "canaryStatuses" in self.status
        """Whether canaries appear in the spec or are still listed in the status."""
        self.entry = "predictor" if self.spec.transformer is None else "transformer"
        """The component that requests reach first."""
        self.stopped = can_stop and bool(describe_stop(raw))
        """Whether the service asks for no pods and no routes, and its controller obeys."""

    def with_raw(self, raw: Raw) -> InferenceService:
        """Return the view of an edited copy of the service."""
        return InferenceService(raw, can_stop=self.can_stop, legacy=self.legacy)

    def without_annotation(self, key: str) -> InferenceService:
        """Return a copy of the service without the given annotation."""
        meta = self.raw["metadata"]
        annotations = {name: text for name, text in self.annotations.items() if name != key}
        return self.with_raw({**self.raw, "metadata": {**meta, "annotations": annotations}})

    def get_component_specs(self) -> dict[str, Raw]:
        """Return the raw spec of each component and each canary's predictor, by field path."""
        spec = get_mapping(self.raw, "spec")
        specs = {f"spec.{name}": get_mapping(spec, name) for name, _ in self.components}
        for index, canary in enumerate(spec.get("canary") or ()):
            specs[f"spec.canary[{index}].predictor"] = get_mapping(canary, "predictor")
        return specs

    def object_name(self, component: str) -> str:
        """Return the name of the component's Service, Deployment or Knative Service."""
        if component == "predictor" and self.spec.predictor.name:
            return self.build_predictor_name(self.spec.predictor.name)
        suffix = LEGACY_SUFFIX if component in self.legacy else ""
        return f"{self.name}-{component}{suffix}"

    def canary_name(self, canary: Canary) -> str:
        """Return the name of a canary's Service and Deployment."""
        return self.build_predictor_name(str(canary.predictor.name))

    def list_variant_names(self) -> list[str]:
        """Return the names of the predictor, if it has one, and of the canaries."""
        predictors = (self.spec.predictor, *(canary.predictor for canary in self.canaries))
        return list(dict.fromkeys(item.name for item in predictors if item.name))

    def build_tag_name(self, tag: str) -> str:
        """Return the name that domainTemplate gets for the host of a Standard-mode tag."""
        return f"{tag}-{self.name}-predictor"

    def build_predictor_name(self, name: str) -> str:
        """Return the name of a named predictor's objects, even if it has left the spec."""
        return f"{self.name}-{name}-predictor"


def parse_lenient(obj: Raw) -> InferenceService | None:
    """Return None for another kind, and for a malformed service, which has its own finding."""
    try:
        return InferenceService(obj) if kind_of(obj) == KIND else None
    except FieldTypeError:
        return None


def _is_mapping(value: Any) -> bool:
    return isinstance(value, MAPPINGS)


def _is_canary_status(value: Any) -> bool:
    return (
        _is_mapping(value)
        and isinstance(value.get("name") or "", str)
        and isinstance(value.get("trafficPercent") or 0, int)
    )


_STATUS_FIELD_CHECKS: Mapping[str, Callable[[Any], bool]] = {
    "conditions": lambda value: isinstance(value, list) and all(map(_is_mapping, value)),
    "components": lambda value: _is_mapping(value) and all(map(_is_mapping, value.values())),
    "canaryStatuses": lambda value: isinstance(value, list) and all(map(_is_canary_status, value)),
    "address": _is_mapping,
    "url": lambda value: isinstance(value, str),
    modes.STATUS_FIELD: lambda value: isinstance(value, str),
}
"""Type checks for status fields, which some CRDs store without validation."""


def sanitize_status(status: Any) -> Mapping[str, Any]:
    """Drop malformed status fields. The reconciler rebuilds them from observed state."""
    if not isinstance(status, MAPPINGS):
        return {}
    malformed = {
        key
        for key, is_valid in _STATUS_FIELD_CHECKS.items()
        if key in status and not is_valid(status[key])
    }
    if not malformed:
        return status
    return {key: value for key, value in status.items() if key not in malformed}


def _list_components(spec: Spec) -> tuple[tuple[str, Component], ...]:
    present = [("predictor", spec.predictor)]
    if spec.transformer is not None:
        present.append(("transformer", spec.transformer))
    if spec.explainer is not None:
        present.append(("explainer", spec.explainer))
    return tuple(present)


def get_recorded_runtime(status: Raw, namespace: str) -> Ref | None:
    """Return the runtime that the status of a service in this namespace names."""
    if name := status.get("servingRuntimeName"):
        return Ref(*SERVING_RUNTIME, namespace, str(name))
    if name := status.get("clusterServingRuntimeName"):
        return Ref(*CLUSTER_SERVING_RUNTIME, "", str(name))
    return None


def find_runtime_ref(name: str, namespace: str, get: Callable[[Ref], Raw | None]) -> Ref | None:
    """Return the existing runtime with this name. The namespace's own hides the cluster's."""
    candidates = (Ref(*SERVING_RUNTIME, namespace, name), Ref(*CLUSTER_SERVING_RUNTIME, "", name))
    return next((ref for ref in candidates if get(ref) is not None), None)


def get_runtime_spec(service: Raw, model: Raw, get: Callable[[Ref], Raw | None]) -> Raw:
    """Return the spec of the runtime that a model or its service's status names, or {}."""
    namespace = ref_of(service).namespace
    recorded = get_recorded_runtime(get_mapping(service, "status"), namespace)
    name = model.get("runtime") or (recorded.name if recorded else "")
    ref = find_runtime_ref(str(name), namespace, get) if name else None
    return get_mapping(get(ref), "spec") if ref else {}


def format_inference_paths(name: str, verb: str = "predict") -> dict[str, str]:
    """Return the inference path of a model name for each of KServe's REST protocols."""
    return {"v1": f"/v1/models/{name}:{verb}", "v2": f"/v2/models/{name}/infer"}


def is_openshift_auth_requested(service: Raw) -> bool:
    """Return whether a service asks OpenShift AI for a proxy that requires a token."""
    return str(annotations_of(service).get(OPENSHIFT_AUTH_ANNOTATION, "")).lower() == "true"


def is_tag_routing_requested(annotations: Mapping[str, str]) -> bool:
    """Return whether the annotations enable tag routing. The value's case does not matter."""
    return annotations.get(TAG_ANNOTATION, "").lower() == "true"


def is_latest_tag_requested(annotations: Mapping[str, str]) -> bool:
    """Return whether Knative mode tags the latest revision. As in KServe, the case matters."""
    return annotations.get(TAG_ANNOTATION) == "true"


def has_stop_annotation(annotations: Mapping[str, object]) -> bool:
    """Return whether the annotations ask for a stop. The value's case does not matter."""
    return str(annotations.get(STOP_ANNOTATION)).lower() == "true"


def describe_stop(obj: Raw) -> str:
    """Name the setting that asks to stop an object of KServe's, or return "" if none does."""
    if has_stop_annotation(get_mapping(obj, "metadata", "annotations")):
        return f"the annotation {STOP_ANNOTATION}"
    return f"spec.{SUSPEND}" if get_mapping(obj, "spec").get(SUSPEND) is True else ""
