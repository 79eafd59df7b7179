"""Decide which tags a call delivers: those that no version but the tag's own can answer.

A call delivers every tag if it carries the header to a route that reads it. Otherwise it delivers
the tags of the one version that answers at its address, if there is only one.
"""

from collections.abc import Iterator

from ingressctl.api import calls, service_hosts
from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.kserve.inferenceservices import InferenceService, is_tag_routing_requested
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.calls import backends, callers
from ingressctl.core.calls.backends import Identity
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice.alias import alias_moves, in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.tags import names, sole_version, transformers
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass


def may_drop_tags(service: InferenceService, mode: str, reader: Reader) -> bool:
    """Return whether a service has tags, and a caller that may not forward them."""
    if not (
        is_tag_routing_requested(service.annotations) and reader.is_enabled(Switch.TAG_ROUTING)
    ):
        return False
    for call in calls.list_calls(service.raw):
        if mode != "Standard":
            return True
        if call.kind == "explainer":
            if call.host or split_bypass.is_meshed(
                service, in_cluster.select(service, reader), call, reader
            ):
                return True  # any other explainer calls one version
        elif not transformers.does_deployment_forward(service, reader):
            return True
    return any(callers.list_calling_graphs(service, reader))


def list_for_component(
    service: InferenceService, component: str, status: Raw, reader: Reader
) -> frozenset[str]:
    """Return the tags that pass a Standard-mode transformer or explainer which drops the header.

    That must be true of its spec, and of every pod that still runs. Raises ConfigError.
    """
    declared = [call for call in calls.list_calls(service.raw) if call.kind == component]
    found = (
        list_for_address(service, called, call, status, reader)
        for call in declared
        for called in _iter_called(service, call, status, reader)
    )
    return frozenset.intersection(*found) if declared else frozenset()


def list_for_address(
    service: InferenceService, called: Identity | None, caller: Call, status: Raw, reader: Reader
) -> frozenset[str]:
    """Return the tags of the only version that answers an untagged call in Standard mode."""
    canaries = [get_text(item, "name") for item in list_items(status, "canaryStatuses")]
    stable = frozenset(names.list_stable_tags(service, status))
    unknown = frozenset() if canaries or service.canaries else stable
    if called is None or called.owner != service.ref or called.role == "pods":
        return unknown
    if called.role == "address" or is_split(service, called, caller, reader):
        return sole_version.list_standard_tags(service, status)
    if called.role == "alias" and (target := stored_alias.read_target(service, reader)):
        called = backends.identify_own(service.raw, service_hosts.get_name(target))
        if called is None or stored_alias.read_move_time(service, reader):
            return unknown
    is_canary = called.role == "canary" or called.variant in canaries
    if is_canary or (called.role == "tag" and called.variant not in stable):
        return frozenset((called.variant,))
    return stable


def is_split(service: InferenceService, called: Identity, caller: Call, reader: Reader) -> bool:
    """Return whether a call of one of the predictor's Services passes a weighted route."""
    split = in_cluster.select(service, reader)
    if called.role == "alias":
        return bool(split.alias_gateway) and not stored_alias.may_miss_gateway(service, reader)
    return called.role == "component" and split_bypass.is_meshed(service, split, caller, reader)


def _iter_called(
    service: InferenceService, call: Call, status: Raw, reader: Reader
) -> Iterator[Identity | None]:
    """Yield what a component's spec calls, and what each of its running pods does."""
    if call.host:
        yield backends.identify_call(call, reader)
    else:
        name = service.object_name("predictor")
        if call.kind == "explainer":
            name = split_bypass.find_explained_canary(service, status, reader) or name
        elif "workloads" in reader.settings.write:
            name = in_cluster.resolve_service_name(service, call.kind, name, reader)
        yield backends.identify_own(service.raw, name)
    for pod in alias_moves.iter_running(service, call.kind, reader):
        yield from (backends.identify_call(item, reader) for item in calls.list_calls(pod))
