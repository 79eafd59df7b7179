"""Decide whether the tag header of a request to the transformer selects the predictor.

That takes two things. The transformer must copy the header into its calls, which KServe's SDK does
not do, so its container declares it in PROPAGATE_HEADERS, as a graph's router does. And those calls
must pass a route that reads the header: the alias, or in Standard mode also a mesh's route.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api import calls, containers
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw, Ref, is_terminating, ref_of
from ingressctl.core import callers
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION, KNATIVE_SERVICE, POD
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.common import models
from ingressctl.sources.kserve.inferenceservice import tags
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster, local_gateway
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle
from ingressctl.sources.kserve.inferenceservice.workloads import caller_edits, split_bypass
from ingressctl.sources.kserve.pods import pod_health
from ingressctl.sources.kserve.pods.names import HEADERS_VARIABLE


def is_declared(service: InferenceService) -> bool:
    """Return whether the spec says that the transformer copies the tag header."""
    return _copies_header(_get_spec(service), service)


def describe_remedy(service: InferenceService, mode: str, reader: Reader) -> str:
    """Return what the spec lacks for a tag to pass the transformer, or "". Raises ConfigError."""
    declare = (
        "have the transformer copy the header into its calls of the predictor, and declare that "
        f"with the variable {HEADERS_VARIABLE}={tags.read_header(service)} in its container"
    )
    steps = ("" if is_declared(service) else declare, _check_calls(service, mode, reader))
    return "; also ".join(filter(None, steps))


def does_deployment_forward(service: InferenceService, reader: Reader) -> bool:
    """Return whether a tag passes a Standard-mode transformer. Raises ConfigError."""
    if not is_declared(service) or _check_calls(service, "Standard", reader):
        return False
    stored = reader.get(Ref(*DEPLOYMENT, service.namespace, service.object_name("transformer")))
    if not (stored and reader.snapshot.is_live):
        return True
    # Pods of an earlier template serve for as long as the new ones fail to start.
    pods = [get_mapping(stored, "spec", "template", "spec"), *_list_updating_pods(stored, reader)]
    alias = in_cluster.resolve_service_name(service, "transformer", "", reader)
    return all(
        _copies_header(pod, service) and (not alias or _calls_alias(pod, service, reader))
        for pod in pods
    )


def does_revision_forward(name: str, service: InferenceService, reader: Reader) -> bool:
    """Return whether a tag passes a revision of a Knative-mode transformer."""
    pod = _find_pod_spec(name, service, reader)
    return _copies_header(pod, service) and _calls_alias(pod, service, reader)


def find_knative_gateway(
    service: InferenceService, reader: Reader
) -> LocalGateway | Obstacle | None:
    """Return the gateway of a Knative-mode service's alias, or None if it needs no alias.

    The alias stays, because earlier revisions of the transformer may still call it.
    """
    is_called = _calls_alias(_get_spec(service), service, reader)
    if is_called or in_cluster.has_alias(service, reader):
        return _find_gateway(service, "Knative", reader)
    return None


def _get_spec(service: InferenceService) -> Raw:
    return get_mapping(service.raw, "spec", "transformer")


def _list_updating_pods(deployment: Raw, reader: Reader) -> Iterator[Raw]:
    """Yield the spec of each pod that may get requests, unless all have the current template."""
    if not workload_progress.may_serve_earlier_template(deployment):
        return
    ref = ref_of(deployment)
    for pod in reader.list(POD, ref.namespace, {"app": f"isvc.{ref.name}"}):
        if not (is_terminating(pod) or get_text(pod, "status", "phase") == "Failed"):
            yield pod_health.trim_spec(pod)


def _find_pod_spec(revision: str, service: InferenceService, reader: Reader) -> Raw:
    """Files have no Revisions, and a controller that only writes routes may not read them."""
    if stored := reader.get(Ref(*KNATIVE_REVISION, service.namespace, revision)):
        return get_mapping(stored, "spec")
    if not reader.snapshot.is_live:
        return _get_spec(service)
    ref = Ref(*KNATIVE_SERVICE, service.namespace, service.object_name("transformer"))
    parent = reader.get(ref) or {}
    if get_text(parent, "status", "latestCreatedRevisionName") != revision or is_outdated(parent):
        return {}
    return get_mapping(parent, "spec", "template", "spec")


def _copies_header(pod: Raw, service: InferenceService) -> bool:
    names = (models.get_env_var(pod, HEADERS_VARIABLE) or "").lower().split(",")
    return tags.read_header(service).lower() in map(str.strip, names)


def _calls_alias(pod: Raw, service: InferenceService, reader: Reader) -> bool:
    host = containers.read_predictor_host(next(iter(pod.get("containers") or ()), {})).partition(
        ":"
    )[0]
    return bool(host) and any(
        host == item.name for item in in_cluster.list_alias_hosts(service, reader)
    )


def _find_gateway(service: InferenceService, mode: str, reader: Reader) -> LocalGateway | Obstacle:
    if mode == "Standard":
        return in_cluster.find_gateway(service, reader)
    ref = in_cluster.get_alias_ref(service)
    if reader.exists(ref) and not in_cluster.has_alias(service, reader):
        return Obstacle(f"{ref} has the name of the alias", f"rename or delete {ref}")
    return local_gateway.find(service.namespace, reader, mode)


def _check_calls(service: InferenceService, mode: str, reader: Reader) -> str:
    """Return the fix if no route reads the tag header of the transformer's calls, or else ""."""
    transformer = calls.list_calls(service.raw)[0]
    if mode == "Standard":
        if remedy := split_bypass.check_transformer(service, reader):
            return remedy
        if transformer in callers.list_callers(service, service.object_name("predictor"), reader):
            return ""
    gateway = _find_gateway(service, mode, reader)
    if isinstance(gateway, Obstacle):
        return f"{gateway.remedy}, because {gateway.reason}"
    if _calls_alias(_get_spec(service), service, reader):
        return ""
    return caller_edits.describe(transformer, service, reader)[0]
