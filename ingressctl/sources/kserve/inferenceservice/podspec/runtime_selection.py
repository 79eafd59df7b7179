"""Select the ServingRuntime or ClusterServingRuntime for a model.

A named runtime is looked up and validated. Otherwise the candidates are ranked, with namespaced
runtimes ahead of cluster ones. Parsed runtimes and rankings are cached per snapshot and shared by
all services.
"""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from itertools import chain
from typing import Any, NamedTuple

from ingressctl.api import limits
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.releases import Release
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.missing_objects import presence
from ingressctl.core.projections import Bound
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import default_runtimes
from ingressctl.sources.kserve.inferenceservice.errors import ModelError

GROUP = "serving.kserve.io"
NAMESPACED: Kind = (GROUP, "ServingRuntime")
CLUSTER: Kind = (GROUP, "ClusterServingRuntime")
PROTOCOL_RANK = {"v1": 0, "v2": 1, "grpc-v1": 2, "grpc-v2": 3}
UNRANKED = len(PROTOCOL_RANK)

_SELECTION_FIELDS = (
    "supportedModelFormats",
    "protocolVersions",
    "disabled",
    "multiModel",
    "workerSpec",
)


class ModelFormat(NamedTuple):
    """One entry of supportedModelFormats."""

    name: str
    version: str | None
    auto: bool
    priority: int | None


@dataclass(frozen=True, slots=True, eq=False)
class ServingRuntime:
    """The runtime fields used for selection, plus the raw `spec`.

    `assumed` marks a runtime from KServe's defaults or a chart, which is not in the input.
    """

    ref: Ref
    formats: tuple[ModelFormat, ...]
    protocols: tuple[str, ...]
    disabled: bool
    multi_model: bool
    workers: bool
    created: str
    annotations: Mapping[str, str]
    spec: Raw
    assumed: bool = False
    violation: limits.Violation | None = None

    @property
    def lowest_protocol(self) -> str:
        """The runtime's first protocol in KServe's order, or "" if it lists none."""
        return min(self.protocols, key=rank_protocol, default="")


class RuntimeRequirements(NamedTuple):
    """A predictor's requirements for a runtime. `protocol` is None if unspecified."""

    format: str
    version: str | None
    protocol: str | None
    workers: bool


class RuntimeChoice(Value, frozen=True):
    """The result of runtime selection.

    `serves` provides the pod, and `named` the status and annotations. They differ only when
    KServe's second lookup by name is reproduced. `better` is a higher-ranked runtime that was
    passed over to keep the current one.
    """

    serves: ServingRuntime
    named: ServingRuntime
    better: ServingRuntime | None = None


def choose(
    requirements: RuntimeRequirements,
    *,
    name: str | None,
    service: Ref,
    serving: Ref | None,
    reader: Reader,
) -> RuntimeChoice:
    """Return the named runtime or the best candidate. Raises ModelError.

    `serving` is the runtime in the status. A compatibility switch keeps it while it is still a
    candidate.
    """
    runtime = _assume_from_status(requirements, name, service, reader)
    if runtime := runtime or _assume_from_chart(requirements, name, service, reader):
        return RuntimeChoice(runtime, runtime)
    if name is not None:
        runtime = get_runtime(name, service, reader)
        check(runtime, requirements)
        return RuntimeChoice(runtime, runtime)
    found = list_candidates(requirements, service, reader)
    if not found:
        raise _find_size_error(service, reader) or _build_no_runtime_error(
            requirements, service, reader
        )
    best = found[0]
    if serving is not None and reader.is_enabled(Switch.KEEP_SELECTED_RUNTIME):
        kept = next((runtime for runtime in found if runtime.ref == serving), None)
        if kept is not None and kept is not best:
            return RuntimeChoice(kept, kept, best)
    if reader.is_enabled(Switch.CONSISTENT_RUNTIME_METADATA):
        return RuntimeChoice(best, best)
    return RuntimeChoice(best, _look_up_again(best, service, reader))


def get_runtime(name: str, service: Ref, reader: Reader) -> ServingRuntime:
    """Look up a runtime in the namespace, then in the cluster. Raises ModelError."""
    if ref := inferenceservices.find_runtime_ref(name, service.namespace, reader.get):
        return _load_runtime(ref, reader)
    assumed = _list_defaults(reader) if reader.assumes_ready(service) else ()
    for runtime in assumed:
        if runtime.ref.name == name:
            return runtime
    raise ModelError(
        f"No ServingRuntimes or ClusterServingRuntimes with the name: {name}",
        "RuntimeNotRecognized",
        "Waiting for runtime to become available",
    )


def check(runtime: ServingRuntime, requirements: RuntimeRequirements) -> None:
    """Raise ModelError unless the runtime supports the model. autoSelect is ignored."""
    name = runtime.ref.name
    if runtime.disabled:
        raise ModelError(
            f"specified runtime {name} is disabled",
            "RuntimeDisabled",
            "Specified runtime is disabled",
        )
    protocol = requirements.protocol
    if protocol and runtime.protocols and protocol not in runtime.protocols:
        raise _build_unsupported_error(name, "protocol version")
    if not any(_is_format_match(entry, requirements) for entry in runtime.formats):
        raise _build_unsupported_error(name, "framework/version")


def list_candidates(
    requirements: RuntimeRequirements, service: Ref, reader: Reader
) -> tuple[ServingRuntime, ...]:
    """Return the runtimes eligible for automatic selection, best first."""
    namespace, assumed = service.namespace, reader.assumes_ready(service)
    exact = reader.is_enabled(Switch.MATCHING_FORMAT_PRIORITY)

    def in_order(reader: Reader) -> tuple[ServingRuntime, ...]:
        scopes = (
            _load_supporting(NAMESPACED, namespace, requirements.format, reader),
            _load_supporting(CLUSTER, "", requirements.format, reader),
            _list_defaults(reader) if assumed else (),
        )
        return tuple(
            runtime
            for scope in scopes
            for runtime in _rank_candidates(scope, requirements, exact=exact)
        )

    found = reader.derived(("candidates", namespace, requirements, exact, assumed), in_order)
    may_use_v2 = requirements.format == "huggingface" and requirements.protocol is None
    if not found and may_use_v2 and reader.is_enabled(Switch.DEFAULT_ONNX_PROTOCOL):
        return list_candidates(requirements._replace(protocol="v2"), service, reader)
    return found


def rank_protocol(protocol: str) -> int:
    """Return the protocol's position in KServe's order. Unknown protocols come last."""
    return PROTOCOL_RANK.get(protocol, UNRANKED)


def parse(obj: Raw) -> ServingRuntime:
    """Parse a ServingRuntime or ClusterServingRuntime."""
    spec, violation = obj.get("spec") or {}, limits.find_violation(obj)
    if violation:  # it stays a candidate, so that its services fail instead of changing runtime
        spec = {
            key: spec[key][: limits.MAX_MODEL_FORMATS] if isinstance(spec[key], list) else spec[key]
            for key in _SELECTION_FIELDS
            if key in spec
        }
    return ServingRuntime(
        ref=ref_of(obj),
        formats=tuple(map(_parse_format, spec.get("supportedModelFormats") or ())),
        protocols=tuple(spec.get("protocolVersions") or ()),
        disabled=bool(spec.get("disabled")),
        multi_model=bool(spec.get("multiModel")),
        workers=spec.get("workerSpec") is not None,
        created=str((obj.get("metadata") or {}).get("creationTimestamp") or "")[:19],
        annotations=annotations_of(obj),
        spec=spec,
        violation=violation,
    )


def _load_supporting(
    kind: Kind, namespace: str, model_format: str, reader: Reader
) -> list[ServingRuntime]:
    refs = reader.project_all(kind, namespace, Bound(_find_supporting, model_format))
    return [_load_runtime(ref, reader) for ref in refs]


def _find_supporting(obj: Raw, model_format: str) -> Ref | None:
    formats = (obj.get("spec") or {}).get("supportedModelFormats") or ()
    is_supported = any(_parse_format(entry).name == model_format for entry in formats)
    return ref_of(obj) if is_supported else None


def _parse_format(entry: Mapping[str, Any]) -> ModelFormat:
    version = entry.get("version")
    return ModelFormat(
        str(entry.get("name") or ""),
        None if version is None else str(version),
        bool(entry.get("autoSelect")),
        entry.get("priority"),
    )


def _is_format_match(entry: ModelFormat, requirements: RuntimeRequirements) -> bool:
    return entry.name == requirements.format and requirements.version in (None, entry.version)


def _list_by_scope(namespace: str, reader: Reader) -> tuple[tuple[ServingRuntime, ...], ...]:
    """Return the namespaced runtimes and the cluster runtimes."""
    return _load_runtimes(NAMESPACED, namespace, reader), _load_runtimes(CLUSTER, "", reader)


def _load_runtimes(kind: Kind, namespace: str, reader: Reader) -> tuple[ServingRuntime, ...]:
    return reader.derived(
        ("runtimes", kind, namespace), lambda inner: tuple(map(parse, inner.list(kind, namespace)))
    )


def _load_runtime(ref: Ref, reader: Reader) -> ServingRuntime:
    """Parse a runtime, reading it inside `derived` so a change invalidates the cache."""
    return reader.derived(("runtime", ref), lambda inner: parse(inner.get(ref) or {}))


def has_any_runtime(namespace: str, reader: Reader) -> bool:
    """Return whether any runtime is visible from the namespace."""
    return reader.has_any(CLUSTER, "") or reader.has_any(NAMESPACED, namespace)


def _list_defaults(reader: Reader) -> tuple[ServingRuntime, ...]:
    """Return KServe's default runtimes, unless the input shows which of them are installed."""
    names = {runtime.ref.name for runtime in _load_runtimes(CLUSTER, "", reader)}
    defaults = _load_default_runtimes(reader.settings.controller.release)
    has_defaults = any(
        runtime.ref.name in names or runtime.ref in reader.settings.pruned for runtime in defaults
    )
    return () if has_defaults or (names and presence.is_complete(CLUSTER, "", reader)) else defaults


def _assume_from_chart(
    requirements: RuntimeRequirements, name: str | None, service: Ref, reader: Reader
) -> ServingRuntime | None:
    """Return a placeholder if no runtime fits, but one that the input lacks may be installed."""
    if not reader.assumes_ready(service) or presence.is_complete(CLUSTER, "", reader):
        return None
    namespaces = (service.namespace, reader.settings.config_namespace)
    has_chart = any(presence.may_be_installed(item, reader.snapshot) for item in namespaces)
    if not (
        has_chart
        or (name and _may_be_defined_elsewhere(name, requirements.format, service, reader))
    ):
        return None
    with suppress(ModelError):
        if (
            get_runtime(name, service, reader)
            if name
            else list_candidates(requirements, service, reader)
        ):
            return None
    return _build_placeholder(name or requirements.format)


def _assume_from_status(
    requirements: RuntimeRequirements, name: str | None, service: Ref, reader: Reader
) -> ServingRuntime | None:
    """Return a stand-in for the runtime that an exported service has found, but the input lacks."""
    if not presence.has_proof(service, (CLUSTER, NAMESPACED), reader):
        return None
    status = get_mapping(reader.get(service), "status")
    recorded = inferenceservices.get_recorded_runtime(status, service.namespace)
    written = list(chain(*_list_by_scope(service.namespace, reader)))
    if recorded and name in (None, recorded.name):
        name = recorded.name
        is_known = presence.is_complete(recorded.group_kind, recorded.namespace, reader)
    else:  # an edit names another runtime, or the release records none
        is_known = bool(recorded) or presence.is_complete(CLUSTER, "", reader)
    is_refused = get_text(status, "modelStatus", "transitionStatus") == "InvalidSpec"
    is_found = (recorded or get_mapping(status, "components")) and not is_refused

    def is_meant(runtime: ServingRuntime) -> bool:
        if name:
            return runtime.ref.name == name
        return any(entry.name == requirements.format for entry in runtime.formats)

    if is_known or not is_found or any(map(is_meant, written)):
        return None
    defaults = filter(is_meant, _load_default_runtimes(reader.settings.controller.release))
    ranked = _rank_candidates(defaults, requirements, exact=False)
    return next(iter(ranked), None) or _build_placeholder(name or requirements.format)


def _build_placeholder(name: str) -> ServingRuntime:
    metadata = {"name": name}
    obj = {"apiVersion": f"{GROUP}/v1alpha1", "kind": CLUSTER[1], "metadata": metadata}
    spec = {"containers": [{"name": "kserve-container"}]}
    return replace(parse({**obj, "spec": spec}), assumed=True)


def _may_be_defined_elsewhere(name: str, model_format: str, service: Ref, reader: Reader) -> bool:
    """Return whether the input has no runtime for the format, and the name is no typo."""
    if presence.is_complete(NAMESPACED, service.namespace, reader):
        return False
    written = list(chain(*_list_by_scope(service.namespace, reader)))
    names = (
        runtime.ref.name
        for runtime in (*written, *_load_default_runtimes(reader.settings.controller.release))
    )
    has_format = any(entry.name == model_format for runtime in written for entry in runtime.formats)
    is_deleted = any(ref.group_kind in (NAMESPACED, CLUSTER) for ref in reader.settings.pruned)
    return not (is_deleted or has_format or spelling.suggest(name, names))


@cache
def _load_default_runtimes(release: Release | None) -> tuple[ServingRuntime, ...]:
    runtimes = default_runtimes.list_runtimes(release)
    return tuple(replace(parse(obj), assumed=True) for obj in runtimes)


def _rank_candidates(
    scope: Iterable[ServingRuntime], requirements: RuntimeRequirements, *, exact: bool
) -> list[ServingRuntime]:
    """Sort the candidates by priority, then protocol, newest first, and name."""
    found = sorted(
        (runtime for runtime in scope if _is_candidate(runtime, requirements)),
        key=lambda runtime: runtime.ref.name,
    )
    found.sort(key=lambda runtime: runtime.created, reverse=True)
    found.sort(key=lambda runtime: rank_protocol(runtime.lowest_protocol))
    priorities = {runtime: _get_priority(runtime, requirements, exact=exact) for runtime in found}
    found.sort(key=lambda runtime: (priorities[runtime] is None, -(priorities[runtime] or 0)))
    return found


def _is_candidate(runtime: ServingRuntime, requirements: RuntimeRequirements) -> bool:
    if runtime.disabled or runtime.multi_model or runtime.workers != requirements.workers:
        return False
    if runtime.protocols and (requirements.protocol or "v1") not in runtime.protocols:
        return False
    return any(entry.auto and _is_format_match(entry, requirements) for entry in runtime.formats)


def _get_priority(
    runtime: ServingRuntime, requirements: RuntimeRequirements, *, exact: bool
) -> int | None:
    """Return the runtime's priority for the model format.

    KServe uses the first entry with the format's name, regardless of version. With `exact`, the
    highest priority among matching entries is used.
    """
    same_format = [entry for entry in runtime.formats if entry.name == requirements.format]
    if not exact:
        return same_format[0].priority if same_format else None
    matching = (
        entry.priority
        for entry in same_format
        if entry.auto and _is_format_match(entry, requirements)
    )
    return max((number for number in matching if number is not None), default=None)


def _look_up_again(runtime: ServingRuntime, service: Ref, reader: Reader) -> ServingRuntime:
    """Repeat KServe's lookup by name, which may find a namespaced runtime instead."""
    if runtime.ref.kind == NAMESPACED[1]:
        return runtime
    return get_runtime(runtime.ref.name, service, reader)


def _build_unsupported_error(name: str, description: str) -> ModelError:
    return ModelError(
        f"specified runtime {name} does not support specified {description}",
        "NoSupportingRuntime",
        f"Specified runtime does not support specified {description}",
    )


def _find_size_error(service: Ref, reader: Reader) -> ModelError | None:
    """Return an error that names an oversized runtime, if there is one.

    Such a runtime is read only in part, so it may be the one that should have matched.
    """
    for scope in _list_by_scope(service.namespace, reader):
        for runtime in scope:
            if runtime.violation:
                text = f"no runtime matches, and {runtime.ref} is too large: {runtime.violation}"
                return ModelError(text, "NoSupportingRuntime", text)
    return None


def _build_no_runtime_error(
    requirements: RuntimeRequirements, service: Ref, reader: Reader
) -> ModelError:
    """Return the no-match error. KServe prints a pointer in place of the version."""
    if reader.is_enabled(Switch.READABLE_RUNTIME_ERROR):
        description = requirements.format + (
            f" version {requirements.version}" if requirements.version else ""
        )
    else:
        pointer = "<nil>" if requirements.version is None else "0xc000000000"
        description = f"{{{requirements.format} {pointer}}}"
    return ModelError(
        f"no runtime found to support predictor with model type: {description}",
        "NoSupportingRuntime",
        "No runtime found to support specified framework/version",
        _suggest_requirements(requirements, service, reader),
    )


def _suggest_requirements(requirements: RuntimeRequirements, service: Ref, reader: Reader) -> str:
    """Return one edit of the model after which a runtime is selected, or ""."""
    edits = {
        f"set model.protocolVersion to {protocol}": requirements._replace(protocol=protocol)
        for protocol in PROTOCOL_RANK
    }
    edits["remove model.modelFormat.version"] = requirements._replace(version=None)
    for edit, edited in edits.items():
        if found := list_candidates(edited, service, reader):
            return f"{edit}, so that {found[0].ref.name} serves it"
    return ""
