"""Check for stored services that were valid once, but that a later release of KServe refuses."""

from collections.abc import Iterator

from ingressctl.api.admission import storage_hosts
from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.formats.messages import masking
from ingressctl.api.kserve import releases
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.config.pod_config import StorageInitializerConfig
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferenceservice import validation
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod, webhook_annotations
from ingressctl.sources.kserve.pods import storage_containers
from ingressctl.sources.kserve.pods.context import PodContext, PodError


def check(context: KServeContext) -> Iterator[Finding]:
    """Report refused storage URIs, and KEDA settings that block every update."""
    for service in context.services:
        for path, component in service.get_component_specs().items():
            yield from _check_storage(service, path, predictor_pod.normalize(component), context)
        is_keda = service.annotations.get(CLASS_ANNOTATION) == "keda"
        if is_keda and context.settings.controller.workloads.requires_webhook:
            yield from _check_updates(service, context)


def _check_storage(
    service: InferenceService, path: str, component: Raw, context: KServeContext
) -> Iterator[Finding]:
    listed = (get_text(item, "uri") for item in list_items(component, "storageUris"))
    is_refused_by_kserve = not context.settings.controller.has(Feature.INTERNAL_STORAGE)
    for uri in filter(None, (webhook_annotations.get_storage_uri(component), *listed)):
        if is_refused_by_kserve and (refusal := storage_hosts.find_refusal(uri)):
            problem = f"{_name_release(context)} cannot update the service or its pods: {refusal}"
            remedy = storage_hosts.REMEDY
        elif storage_hosts.is_internal(uri) and (image := _find_refuser(uri, component, context)):
            problem = f"no new pod can start, because {image} refuses {masking.mask_text(uri)}"
            remedy = f"{storage_hosts.REMEDY}, or use the storage initializer of an earlier release"
        else:
            continue
        yield Finding.of(
            codes.STORAGE_URI_REFUSED, service.ref, path=path, problem=problem, remedy=remedy
        )


def _find_refuser(uri: str, component: Raw, context: KServeContext) -> str:
    """Return the image that downloads a URI, if its tag shows that it refuses internal hosts."""
    try:
        config = PodContext("", {}, context.reader).load_config(StorageInitializerConfig)
        name = get_text(component, "storageContainerName")
        custom = storage_containers.select(uri, name, context.reader)
    except ConfigError, PodError:  # reported separately
        return ""
    configured = config.image if "image" in config.model_fields_set else ""
    image = get_text(custom, "container", "image") or configured
    repository, _, tag = image.partition("@")[0].rpartition(":")
    if not (repository.endswith("/storage-initializer") and releases.is_version(tag)):
        return ""
    is_kserve = tag.removeprefix("v").startswith("0.") or "kserve" in repository
    return image if is_kserve and Feature.INTERNAL_STORAGE in releases.find(tag).lacking else ""


def _check_updates(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    for error in validation.find_later_errors(service, context.get_mode(service), context.reader):
        if not error.path.endswith(("storageUri", ".uri")):
            yield Finding.of(
                codes.STORED_SPEC_REJECTED,
                service.ref,
                path=error.path,
                release=_name_release(context),
                text=error.message,
                remedy=error.remedy,
            )


def _name_release(context: KServeContext) -> str:
    return f"KServe {context.settings.kserve_release or releases.STABLE.name}"
