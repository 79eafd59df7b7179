"""Check for objects and settings that stop working when ingressctl replaces KServe."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve import inferenceservices, modes
from ingressctl.api.refs import Raw, Ref, annotations_of, uid_of
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE, Resource
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.pods import names

_GROUP = "serving.kserve.io"
_KSERVE = "KServe's controller"
_CONTROLLERS = {
    Resource(_GROUP, "TrainedModel", "trainedmodels", ("v1alpha1",)): _KSERVE,
    Resource(
        _GROUP, "LLMInferenceService", "llminferenceservices", ("v1alpha2", "v1alpha1")
    ): "KServe's LLM controller",
    Resource(
        _GROUP, "LocalModelCache", "localmodelcaches", ("v1alpha1",), namespaced=False
    ): _KSERVE,
    Resource(
        _GROUP, "LocalModelNamespaceCache", "localmodelnamespacecaches", ("v1alpha1",)
    ): _KSERVE,
}
KSERVE_ONLY = tuple(_CONTROLLERS)
"""The resources that ingressctl has no controller for."""
_IGNORED_LOGGER_FIELDS = ("batchInterval", "batchSize", "marshallerUrl", "storage")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report what only KServe serves, if ingressctl manages the workloads."""
    if "workloads" not in context.settings.write:
        return
    for resource, controller in _CONTROLLERS.items():
        for ref, obj in context.list_objects(resource.identity):
            # That controller is installed separately, and is meant to run beside ingressctl.
            is_served = resource.identity == LLM_INFERENCE_SERVICE and bool(uid_of(obj))
            yield Finding.of(
                codes.OBJECT_NEEDS_KSERVE,
                ref,
                what=spelling.add_article(resource.kind),
                controller=controller,
            ).lower_if(is_served)
    for ref, obj in context.list_objects(inferenceservices.KIND):
        yield from _check_service(ref, obj, context)
        yield from _check_loggers(ref, obj)


def _check_loggers(ref: Ref, obj: Raw) -> Iterator[Finding]:
    for component in inferenceservices.COMPONENTS:
        logger = get_mapping(obj, "spec", component, "logger")
        for field in filter(logger.get, _IGNORED_LOGGER_FIELDS):
            yield Finding.of(
                codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
                ref,
                path=f"spec.{component}.logger.{field}",
                text=f"ingressctl does not pass logger.{field} to the logging agent",
                remedy="send the logs to an HTTP url that stores them, or keep KServe",
            )


def _check_service(ref: Ref, obj: Raw, context: CheckContext) -> Iterator[Finding]:
    step = context.steps.get(ref)
    if step is None:
        return
    status = step.outcome.status or {}
    if modes.read_recorded(status) == "ModelMesh":
        what = "a predictor in ModelMesh mode"
        yield Finding.of(
            codes.OBJECT_NEEDS_KSERVE, ref, what=what, controller="the ModelMesh controller"
        )
    if f"{names.INTERNAL}localmodel-sourceuri" in annotations_of(obj):
        yield Finding.of(
            codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
            ref,
            path="metadata.annotations",
            text="the local model cache is not used; new pods download the model from storageUri",
            remedy="set storageUri to a pvc:// or oci:// location to avoid the download",
        )
    templates = (get_spec(child.body).get("template") or {} for child in step.outcome.children)
    if any(f"{names.INTERNAL}agent" in annotations_of(item) for item in templates):
        yield Finding.of(
            codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
            ref,
            path="spec.predictor",
            text="without storage, the predictor waits for TrainedModels, which only KServe loads",
            remedy="set storageUri, unless the image contains the model",
        )
    if _loses_host_ipc(ref, obj, status, context):
        yield Finding.of(
            codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
            ref,
            path="spec.predictor",
            text="hostIPC of the serving runtime is not copied to the pod, as in KServe",
            remedy="set spec.predictor.hostIPC",
        )


def _loses_host_ipc(ref: Ref, obj: Raw, status: Raw, context: CheckContext) -> bool:
    recorded = inferenceservices.get_recorded_runtime(status, ref.namespace)
    runtime = context.snapshot.get(recorded) if recorded else None
    if not get_spec(runtime or {}).get("hostIPC"):
        return False
    return "hostIPC" not in (get_spec(obj).get("predictor") or {})
