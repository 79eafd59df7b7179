"""Report the services that KServe can no longer update, because of their deployment mode.

From 0.15.1, KServe writes a service's mode to ``status.deploymentMode``. That is the *recorded*
mode, and it never changes. KServe's webhook rejects each update whose mode annotation differs from
it. A service can get into that state without an edit, and the user learns of it only when an
urgent update is rejected. These checks report it beforehand:

- The default mode has changed. The webhook annotates a service with the default if it has no
  annotation, and then takes its own annotation for a change of the mode.
- The two are different names of one mode. KServe 0.16 renamed RawDeployment to Standard and
  Serverless to Knative, but the webhook compares them as text until 0.19.

KServe 0.16 to 0.18 also misread a recorded RawDeployment, and stop updating the Deployment.
"""

from collections.abc import Iterator

from ingressctl.api.admission import updates
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import mode_resolution
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import format_annotation_path
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import release_gaps

_PATH = format_annotation_path(MODE_ANNOTATION)


def check(context: KServeContext) -> Iterator[Finding]:
    """Report the services whose updates KServe rejects or does not deploy."""
    controller = context.settings.controller
    if not (controller.workloads.requires_webhook and controller.has(Feature.RECORDED_MODE)):
        return
    for service in context.services:
        recorded = modes.read_spelling(get_mapping(context.base.get(service.ref), "status"))
        if recorded and MODE_ANNOTATION not in service.annotations:
            yield from _check_default(service, recorded, context)
        if controller.has(Feature.NEW_MODE_NAMES) and not controller.has(Feature.NORMALIZED_MODE):
            yield from _check_spelling(service, recorded or context.get_mode(service), context)


def _check_default(
    service: InferenceService, recorded: str, context: KServeContext
) -> Iterator[Finding]:
    """Report a service without a mode annotation whose recorded mode is not the default."""
    config = context.snapshot.get(context.config_ref)
    default = mode_resolution.read_default(lambda key: get_text(config, "data", key))
    # The webhook adds no annotation for Knative mode.
    if default not in ("", "Knative", context.get_mode(service)):
        lacking = context.settings.controller.lacking
        yield Finding.of(
            codes.DEFAULT_MODE_LOCKS_SERVICE,
            service.ref,
            path=_PATH,
            recorded=recorded,
            default=modes.spell(default, lacking),
            remedy=updates.suggest_mode_fix(recorded, default, lacking),
        )


def _check_spelling(
    service: InferenceService, recorded: str, context: KServeContext
) -> Iterator[Finding]:
    """Report a recorded RawDeployment, and an annotation with the recorded mode's other name."""
    controller, mode = context.settings.controller, context.get_mode(service)
    releases = release_gaps.name_releases(Feature.NORMALIZED_MODE, context.reader)
    if recorded == "RawDeployment":
        remedy = updates.suggest_status_patch("Standard")
        yield Finding.of(codes.RELEASE_MISREADS_STORED_MODE, service.ref, remedy=remedy, **releases)
    annotated = service.annotations.get(MODE_ANNOTATION, "")
    if modes.normalize(annotated) != mode:
        return  # no annotation, or one for another mode, which admission reports
    if controller.has(Feature.MODE_REWRITE):  # the webhook replaces an old name before it compares
        annotated = mode
    if annotated != recorded:
        yield Finding.of(
            codes.RELEASE_REJECTS_UPDATES,
            service.ref,
            path=_PATH,
            annotated=annotated,
            recorded=recorded,
            remedy=updates.suggest_mode_fix(recorded, annotated, controller.lacking),
            **releases,
        )
