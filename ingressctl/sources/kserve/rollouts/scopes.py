"""Read a service as the webhook and the controller need it, without building any of its objects."""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import LEGACY_SUFFIX, FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import configuration, deployment_modes
from ingressctl.sources.kserve.inferenceservice import views
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


def build(obj: Raw, reader: Reader) -> ServiceScope | None:
    """Build a service's scope, or return None if it or the configuration is invalid."""
    try:
        service, config = views.read(obj, reader), configuration.load(reader)
        mode = deployment_modes.resolve(service, reader)
    except FieldTypeError, ConfigError:
        return None
    # A controller does not know KServe's release, and those before 0.16 still use the old names.
    if legacy := [
        name for name, _ in service.components if _has_legacy_name(service, name, reader)
    ]:
        service = InferenceService(service.raw, legacy=legacy)
    return ServiceScope(service, config, mode, StatusDraft.of(service, reader), reader)


def build_versions(
    obj: Raw, old: Raw | None, reader: Reader
) -> tuple[ServiceScope | None, ServiceScope | None]:
    """Build the scopes of the old and the new object of a write, both with the old status.

    A write cannot change the status, and a PUT may omit it.
    """
    updated = {**obj, "status": get_mapping(old, "status")}
    return build(old, reader) if old else None, build(updated, reader)


def _has_legacy_name(service: InferenceService, component: str, reader: Reader) -> bool:
    ref = Ref(*KNATIVE_SERVICE, service.namespace, service.object_name(component))
    return not reader.exists(ref) and reader.exists(ref._replace(name=ref.name + LEGACY_SUFFIX))


def find_component(scope: ServiceScope) -> str:
    """Return the component whose revisions a valid plan controls, or ""."""
    obj = scope.service.raw
    plan = rollouts.read_plan(obj)
    if plan is None or scope.mode != "Knative":
        return ""
    if not scope.reader.settings.selector.selects(labels_of(obj)):
        return ""
    return plan.component if plan.component in dict(scope.service.components) else ""
