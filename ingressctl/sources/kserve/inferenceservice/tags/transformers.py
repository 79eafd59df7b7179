"""Decide whether the tag header of a request to the transformer selects the predictor.

That takes two things. The transformer must copy the header into its calls, which KServe's SDK does
not do, so its container declares it in PROPAGATE_HEADERS, as a graph's router does. And those calls
must pass a route that reads the header: the alias, or in Standard mode also a mesh's route.

A transformer counts as forwarding the header only once its last earlier pod has been replaced. A
Knative-mode service gets the alias when its transformer's `--predictor_host` names it. If the
transformer has a canary too, the tag selects that revision of both components.
"""

from ingressctl.api import calls
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.containers import HEADERS_VARIABLE
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.calls import callers
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice.alias import alias_moves, in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle
from ingressctl.sources.kserve.inferenceservice.alias.stored_alias import is_in_transformer
from ingressctl.sources.kserve.inferenceservice.workloads.callers import caller_edits, split_bypass


def is_declared(service: InferenceService) -> bool:
    """Return whether the spec says that the transformer copies the tag header."""
    return _copies_header(service.raw, service)


def describe_remedy(service: InferenceService, mode: str, reader: Reader) -> str:
    """Return what the spec lacks for a tag to pass the transformer, or "". Raises ConfigError."""
    header = read_tag_header(service.annotations)
    declare = (
        "have the transformer copy the header into its calls of the predictor, and declare that "
        f"with the variable {HEADERS_VARIABLE}={header} in its container"
    )
    steps = ("" if is_declared(service) else declare, _check_calls(service, mode, reader))
    return "; also ".join(filter(None, steps))


def does_deployment_forward(service: InferenceService, reader: Reader) -> bool:
    """Return whether a tag passes a Standard-mode transformer. Raises ConfigError."""
    if not is_declared(service) or _check_calls(service, "Standard", reader):
        return False
    is_moved = is_in_transformer(service.raw, service) or in_cluster.has_moved(service, reader)
    if is_moved and stored_alias.may_miss_gateway(service, reader):
        return False
    alias = in_cluster.resolve_service_name(service, "transformer", "", reader)
    return all(
        _copies_header(pod, service) and (not alias or is_in_transformer(pod, service))
        for pod in alias_moves.iter_running(service, "transformer", reader)
    )


def does_revision_forward(name: str, service: InferenceService, reader: Reader) -> bool:
    """Return whether a tag passes a revision of a Knative-mode transformer."""
    pod = _find_revision(name, service, reader)
    return pod is not None and _copies_header(pod, service) and is_in_transformer(pod, service)


def find_knative_gateway(
    service: InferenceService, reader: Reader
) -> LocalGateway | Obstacle | None:
    """Return the gateway of a Knative-mode service's alias, or None if it needs no alias.

    The alias stays, because earlier revisions of the transformer may still call it.
    """
    is_called = is_in_transformer(service.raw, service)
    if is_called or stored_alias.find(service, reader):
        return in_cluster.find_gateway(service, reader, "Knative")
    return None


def _find_revision(name: str, service: InferenceService, reader: Reader) -> Raw | None:
    """Return a Revision, or what it was made from. Files and some controllers have no Revisions."""
    if stored := reader.get(Ref(*KNATIVE_REVISION, service.namespace, name)):
        return stored
    if not reader.snapshot.is_live:
        return service.raw
    ref = Ref(*KNATIVE_SERVICE, service.namespace, service.object_name("transformer"))
    parent = reader.get(ref) or {}
    is_latest = get_text(parent, "status", "latestCreatedRevisionName") == name
    return parent if is_latest and not is_outdated(parent) else None


def _copies_header(obj: Raw, service: InferenceService) -> bool:
    own = (call for call in calls.list_calls(obj) if call.kind == "transformer")
    header = read_tag_header(service.annotations).lower()
    return any(header in map(str.lower, call.headers) for call in own)


def _check_calls(service: InferenceService, mode: str, reader: Reader) -> str:
    """Return the fix if no route reads the tag header of the transformer's calls, or else ""."""
    transformer = calls.list_calls(service.raw)[0]
    if mode == "Standard":
        if remedy := split_bypass.check_transformer(service, reader):
            return remedy
        if transformer in callers.list_callers(service, service.object_name("predictor"), reader):
            return ""
    gateway = in_cluster.find_gateway(service, reader, mode)
    if isinstance(gateway, Obstacle):
        return f"{gateway.remedy}, because {gateway.reason}"
    if is_in_transformer(service.raw, service):
        return ""
    return caller_edits.describe(transformer, service, reader)[0]
