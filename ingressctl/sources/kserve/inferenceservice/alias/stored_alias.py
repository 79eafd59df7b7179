"""Read what the cluster stores of a service's alias."""

from typing import get_args

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, annotations_of, is_alias, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.alias_probes import AliasProbeResult, Verdict
from ingressctl.core.route_format import parse_service
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes


def get_name(service: InferenceService) -> str:
    """Return the name of the alias and its route. It is no longer than the predictor's name."""
    return f"{service.name}{ALIAS_SUFFIX}"


def get_ref(service: InferenceService) -> Ref:
    """Return the alias's Service."""
    return Ref(*SERVICE, service.namespace, get_name(service))


def is_own(obj: Raw, service: InferenceService) -> bool:
    """Return whether an object is the service's, even if a restore has dropped its owner."""
    if obj["metadata"].get("ownerReferences"):
        return service.owner.controls(obj)
    return managed_fields.has_manager(obj, managed_fields.get_manager_name(service.ref.kind))


def find(service: InferenceService, reader: Reader) -> Raw | None:
    """Return the service's alias, or None if it has none."""
    stored = reader.get(get_ref(service))
    return stored if stored is not None and is_own(stored, service) else None


def read_gateway_host(service: InferenceService, reader: Reader) -> str:
    """Return the gateway to which the alias leads, or "" if it leads to a predictor."""
    host = get_text(find(service, reader), "spec", "externalName")
    return "" if alias_service.is_direct(get_ref(service), parse_service(host, "")) else host


def list_routes(service: InferenceService, reader: Reader) -> list[Raw]:
    """Return the alias's route objects, of any provider."""
    stored = stored_routes.list_objects(service.owner, reader)
    return [obj for obj in stored if ref_of(obj).name == get_name(service) and not is_alias(obj)]


def format_result(result: AliasProbeResult) -> str:
    """Return a result as the annotation from which commands and later controllers read it."""
    return f"{result.verdict}: {result.text}"


def read_result(service: InferenceService, reader: Reader) -> AliasProbeResult | None:
    """Return the probe's result that is recorded on the alias. An alias that works has none."""
    annotations = annotations_of(find(service, reader) or {})
    word, _, text = annotations.get(alias_service.PROBE_RESULT, "").partition(": ")
    return next((AliasProbeResult(item, text) for item in get_args(Verdict) if item == word), None)
