"""Find the callers of an alias that nothing creates, and the edit that each needs.

With `--setup kserve`, that is every caller of an alias, which the way back to KServe must move.
"""

import re
from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api import service_hosts
from ingressctl.api.calls import Call
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.inferenceservices import InferenceService, parse_lenient
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.calls import backends, callers
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    INFERENCE_SERVICE,
    KNATIVE_SERVICE,
    POD,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import Obstacle
from ingressctl.sources.kserve.inferenceservice.workloads.callers import caller_edits

_CLIENT_KINDS = (
    *(INFERENCE_SERVICE, KNATIVE_SERVICE, DEPLOYMENT, POD, CONFIG_MAP),
    *(("apps", "StatefulSet"), ("apps", "DaemonSet"), ("batch", "Job"), ("batch", "CronJob")),
)
"""The kinds that may give a program the alias in any field, such as a variable."""
_HOST = re.compile(rf"(?:^|[^\w.-])([a-z0-9][a-z0-9-]*{ALIAS_SUFFIX}(?:\.[a-z0-9-]+)?)(?![\w-])")


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each caller of an alias that the set-up does not create."""
    mentions = _index_mentions(context)
    for service in context.services:
        alias = stored_alias.get_ref(service)
        known = list(_list_calls(service, context))
        is_moved = _is_moved_by_controller(service, context)
        if not (known or is_moved or alias in mentions) or is_created(service, context):
            continue
        predictor = caller_edits.format_predictor_host(service, context.reader)
        for call in known:
            remedy = _describe_edit(call, service, context)
            yield _report(call.ref, call.describe(call.ref), remedy, service, context)
        for ref in sorted(mentions.get(alias, set()) - {call.ref for call in known}):
            remedy = f"replace the host with {predictor}"
            yield _report(ref, f"this {ref.kind}", remedy, service, context)
        if is_moved:
            caller = (
                "the transformer" if service.spec.transformer else "every client of its address"
            )
            yield _report(service.ref, caller, _describe_move(service), service, context)


def is_created(service: InferenceService, context: KServeContext) -> bool:
    """Return whether the name of the service's alias will resolve, or that is unknown."""
    ref = stored_alias.get_ref(service)
    found, stored = backends.identify(ref, context.reader), context.reader.get(ref)
    if found and found.owner != service.ref:  # another object has that name
        return True
    if stored is not None and not alias_service.is_own(stored, service.owner):
        return True
    if not has_writer(context):
        return False
    step = context.steps.get(service.ref)
    return stored is not None or step is None or bool(step.errors) or service.stopped


def has_writer(context: KServeContext) -> bool:
    """Return whether the set-up has a controller that creates aliases."""
    return context.reader.for_aliases().settings.controller.routes.splits_in_cluster_calls


def _list_calls(service: InferenceService, context: KServeContext) -> Iterator[Call]:
    name = stored_alias.get_ref(service).name
    yield from callers.list_callers(service, name, context.reader)
    routed = callers.list_route_calls(service.ref, context.reader)
    yield from (call for call in routed if call.host == name)


def _is_moved_by_controller(service: InferenceService, context: KServeContext) -> bool:
    """Return whether the stored transformer or address has the alias, although no spec names it."""
    obj = context.base.get(service.ref)
    stored = parse_lenient(obj) if obj else None
    if stored is None or has_writer(context):
        return False
    reader = Reader(context.base, context.settings, providers=context.reader.providers)
    has_moved = in_cluster.has_moved(stored, reader)
    return has_moved and not stored_alias.is_in_transformer(stored.raw, stored)


def _index_mentions(context: KServeContext) -> dict[Ref, set[Ref]]:
    """Map each alias to the users' own objects whose text has its host."""
    index: dict[Ref, set[Ref]] = {}
    objects = (obj for kind in _CLIENT_KINDS for obj in context.snapshot.list(kind))
    for obj in (obj for obj in objects if controller_ref(obj) is None):
        for target in _list_mentioned(obj):
            index.setdefault(target, set()).add(ref_of(obj))
    return index


def _list_mentioned(obj: Raw) -> Iterator[Ref]:
    text = str(obj.get("spec") or obj.get("data")).replace("\\n", " ")
    hosts = _HOST.findall(text) if ALIAS_SUFFIX in text else ()
    return filter(None, (service_hosts.resolve(host, ref_of(obj).namespace) for host in hosts))


def _describe_edit(call: Call, service: InferenceService, context: KServeContext) -> str:
    if call.kind == "route":
        return f"have the route forward to Service {service.object_name('predictor')}"
    words, command = caller_edits.describe_return(call, service, context.reader)
    return f"{words} in the manifest, or if you apply none, with `{command}`"


def _describe_move(service: InferenceService) -> str:
    if in_cluster.get_setting(service) == "false":
        return "wait until ingressctl's controller has moved the callers back"
    return (
        "while ingressctl's controller runs, have it move the callers back: kubectl annotate "
        f"isvc {service.name} -n {service.namespace} --overwrite {in_cluster.ANNOTATION}=false"
    )


def _report(
    ref: Ref, caller: str, remedy: str, service: InferenceService, context: KServeContext
) -> Finding:
    return Finding.of(
        codes.ALIAS_NOT_CREATED,
        *dict.fromkeys((ref, service.ref)),
        caller=caller,
        alias=f"{stored_alias.get_ref(service).name}.{service.namespace}",
        reason=_find_reason(service, context),
        remedy=remedy,
    )


def _find_reason(service: InferenceService, context: KServeContext) -> str:
    mode = context.get_mode(service)
    if context.settings.of_alias_writer and mode == "Standard":
        return f'the service lacks the annotation {in_cluster.ANNOTATION}: "true"'
    with suppress(configmaps.ConfigError):  # reported by the configuration check
        gateway = in_cluster.find_gateway(service, context.reader, mode)
        if isinstance(gateway, Obstacle):
            return gateway.reason
    if mode == "Knative":
        return "in Knative mode, a service gets one only for its own transformer"
    return f'the service has no canary, nor the annotation {in_cluster.ANNOTATION}: "true"'
