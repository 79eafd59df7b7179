"""Read what the cluster stores of a service's alias."""

from datetime import datetime
from typing import get_args

from ingressctl.api import service_hosts
from ingressctl.api.calls import list_calls
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX, APP_PREFIX, CLUSTER_IP_SUFFIX
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, annotations_of, is_alias, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.alias_probes import PENDING, AliasProbeResult, Verdict
from ingressctl.core.route_format import parse_service
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes


def get_ref(service: InferenceService) -> Ref:
    """Return the alias's Service. Its name is no longer than the predictor's."""
    return Ref(*SERVICE, service.namespace, f"{service.name}{ALIAS_SUFFIX}")


def find(service: InferenceService, reader: Reader) -> Raw | None:
    """Return the service's alias, or None if it has none."""
    stored = reader.get(get_ref(service))
    return stored if stored is not None and alias_service.is_own(stored, service.owner) else None


def is_in_transformer(obj: Raw, service: InferenceService) -> bool:
    """Return whether the transformer of a manifest, a workload or a pod names the alias."""
    calls = (call for call in list_calls(obj) if call.kind == "transformer")
    return any(call.target == get_ref(service) for call in calls)


def read_target(service: InferenceService, reader: Reader) -> str:
    """Return the host of the gateway or of the version to which the alias leads, or ""."""
    host = get_text(find(service, reader), "spec", "externalName")
    name, namespace, rest = service_hosts.split(host)
    if name != f"{service.name}{CLUSTER_IP_SUFFIX}":
        return host
    app = get_text(reader.get(parse_service(host, "")), "spec", "selector", "app")
    return f"{app.removeprefix(APP_PREFIX) or name}.{namespace}{rest}"


def read_gateway_host(service: InferenceService, reader: Reader) -> str:
    """Return the gateway to which the alias leads, or "" if it leads to a version."""
    host = get_text(find(service, reader), "spec", "externalName")
    return "" if alias_service.is_direct(get_ref(service), parse_service(host, "")) else host


def list_routes(service: InferenceService, reader: Reader) -> list[Raw]:
    """Return the alias's route objects, of any provider."""
    stored = stored_routes.list_objects(service.owner, reader)
    name = get_ref(service).name
    return [obj for obj in stored if ref_of(obj).name == name and not is_alias(obj)]


def read_result(service: InferenceService, reader: Reader) -> AliasProbeResult:
    """Return the probe's result that is recorded on the alias. One that works has none."""
    word, _, text = _read(service, alias_service.PROBE_RESULT, reader).partition(": ")
    found = (AliasProbeResult(item, text) for item in get_args(Verdict) if item == word)
    return next(found, PENDING)


def read_tested_gateway(service: InferenceService, reader: Reader) -> str:
    """Return the gateway at which the alias has passed a probe, and has had its route since."""
    is_working = not _read(service, alias_service.PROBE_RESULT, reader)
    current = read_gateway_host(service, reader) if is_working else ""
    return current or _read(service, alias_service.TESTED_GATEWAY, reader)


def read_move_time(service: InferenceService, reader: Reader) -> datetime | None:
    """Return when the alias last moved, if connections may not have followed yet."""
    if read_result(service, reader).verdict == "Passed":  # how 0.14 marks a return
        return managed_fields.get_last_write_time(find(service, reader) or {})
    return parse_timestamp(_read(service, alias_service.MOVED_AT, reader))


def may_miss_gateway(service: InferenceService, reader: Reader) -> bool:
    """Return whether a call of the alias may reach a version directly, by DNS or a connection."""
    is_away = find(service, reader) and not read_gateway_host(service, reader)
    return bool(is_away or read_move_time(service, reader))


def is_released(service: InferenceService, reader: Reader) -> bool:
    """Return whether an uninstall waits for the alias to lead to the predictor."""
    return bool(_read(service, alias_service.RELEASED, reader))


def _read(service: InferenceService, key: str, reader: Reader) -> str:
    return annotations_of(find(service, reader) or {}).get(key, "")
