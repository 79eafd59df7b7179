"""Check that the comparison in a rollout plan has requests, and a port to send them to."""

import base64
from collections.abc import Iterator

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollout_plans import Compare
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice import inference_paths

_MAX_CONFIG_MAP_BYTES, _MAX_ANNOTATION_BYTES = 1 << 20, 256 << 10


def check(context: KServeContext) -> Iterator[Finding]:
    """Report the comparisons that can never pass."""
    for service in context.services:
        if spec := rollouts.read_compare(service.raw):
            yield from _check_requests(service, spec, context)
            yield from _check_protocol(service, spec, context)


def _check_requests(
    service: InferenceService, spec: Compare, context: KServeContext
) -> Iterator[Finding]:
    ref = Ref(*CONFIG_MAP, service.namespace, spec.config_map)
    fetched = context.installation.request_maps if context.installation else {}
    is_pruned = ref in context.settings.pruned
    config_map = context.snapshot.get(ref) or (None if is_pruned else fetched.get(ref))
    create = f"kubectl create configmap {ref.name} -n {ref.namespace} --from-file=requests.jsonl"
    if config_map is not None:
        yield from _check_content(service, spec, ref, config_map)
    elif is_pruned or ref in fetched:
        yield _report(service, f"{ref} does not exist", f"run: {create}")
    elif context.installation:
        remedy = f"request permission to list ConfigMaps in namespace {ref.namespace}"
        yield _report(service, f"{ref} was not checked", remedy).lower_if(True)
    elif not any(map(uid_of, context.base)):  # of a cluster's, only `check` reads this ConfigMap
        finding = _report(service, f"{ref} is not in the input", f"add it, or run: {create}")
        yield finding.lower_if(not presence.is_missing(ref, context.reader))


def _check_content(
    service: InferenceService, spec: Compare, ref: Ref, config_map: Raw
) -> Iterator[Finding]:
    """Check that the ConfigMap's requests can be parsed, and that it is small enough.

    The comparison rules are imported here, so that only an input with a gate pays for them.
    """
    from ingressctl.api.comparison.requests import RequestError  # noqa: PLC0415
    from ingressctl.api.kserve import comparison_gate  # noqa: PLC0415

    try:
        comparison_gate.load_requests(config_map, spec.status_only)
    except RequestError as error:
        yield _report(service, f"{ref}: {error}", error.remedy, ref)
    else:
        yield from _check_size(service, ref, config_map)


def _check_size(service: InferenceService, ref: Ref, config_map: Raw) -> Iterator[Finding]:
    """Report a ConfigMap that is too large for the API server, or for client-side apply.

    Client-side apply also stores the whole manifest in an annotation.
    """
    data, binary = get_mapping(config_map, "data"), get_mapping(config_map, "binaryData")
    size = sum(len(str(text).encode()) for text in data.values())
    size += sum(len(base64.b64decode(text)) for text in binary.values())
    remedy = "compress the file with gzip, or keep a sample of the requests"
    if size > _MAX_CONFIG_MAP_BYTES:
        problem = f"{ref} has {size:,} bytes, and the API server accepts 1 MiB"
        yield _report(service, problem, remedy, ref)
    elif not uid_of(config_map) and len(msgspec.json.encode(config_map)) > _MAX_ANNOTATION_BYTES:
        problem = f"{ref} is larger than 256 KiB, which client-side apply rejects"
        yield _report(service, problem, f"use server-side apply, {remedy}", ref).lower_if(True)


def _check_protocol(
    service: InferenceService, spec: Compare, context: KServeContext
) -> Iterator[Finding]:
    _, grpc_method = inference_paths.get_path_and_method(service.raw, context.simulation)
    if grpc_method and not spec.path:
        remedy = "remove compare from the plan, or set compare.path if the model has a REST port"
        yield _report(service, "the model serves gRPC, and a comparison sends JSON", remedy)


def _report(service: InferenceService, problem: str, remedy: str, *related: Ref) -> Finding:
    return Finding.of(
        codes.COMPARISON_CANNOT_RUN,
        service.ref,
        *related,
        path=rollouts.PLAN_PATH,
        problem=problem,
        remedy=remedy,
    )
