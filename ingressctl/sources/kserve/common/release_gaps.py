"""Report what a service or graph asks for, but the cluster's release of KServe lacks."""

from collections.abc import Iterator
from copy import copy
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices, releases
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.known_settings import LATER_FIELDS
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, STOP_ANNOTATION, WORKERS_PATH
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, format_annotation_path, kind_of, ref_of
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.finding_codes import codes

_Path = tuple[str | int, ...]

STOP_PATH = format_annotation_path(STOP_ANNOTATION)
CANARY_PATH = "spec.canary"
CANARY_REMEDY = (
    f"upgrade KServe to {Feature.CANARY_WEIGHTS.since}, install ingressctl beside it, "
    "or use canaryTrafficPercent in Knative mode"
)


def report(
    feature: Feature, ref: Ref, reader: Reader, *, path: str = "", remedy: str = "upgrade KServe"
) -> Finding:
    """Return the finding for a feature that the controller lacks."""
    return Finding.of(
        codes.RELEASE_LACKS_FEATURE,
        ref,
        path=path,
        feature=feature.title.replace("`", ""),
        fallback=feature.fallback.replace("`", ""),
        remedy=remedy,
        **name_releases(feature, reader),
    )


def name_releases(feature: Feature, reader: Reader) -> dict[str, str]:
    """Return the placeholders for the cluster's release, and for the one that adds a feature."""
    release = reader.settings.kserve_release or releases.STABLE.name
    return {"release": f"KServe {release}", "since": f"KServe {feature.since}"}


def drop_unknown_fields(obj: Raw, reader: Reader) -> Raw:
    """Return an object without the fields that the release lacks, or else the object itself."""
    for path, _ in _list_unknown_fields(obj, reader):
        obj = _drop_field(obj, path)
    return obj


def report_unknown_fields(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report each field of an object that the release lacks."""
    for path, feature in _list_unknown_fields(obj, reader):
        field = "".join(f"[{key}]" if isinstance(key, int) else f".{key}" for key in path)[1:]
        names = name_releases(feature, reader)
        yield Finding.of(codes.RELEASE_LACKS_FIELD, ref_of(obj), path=field, field=field, **names)


def _list_unknown_fields(obj: Raw, reader: Reader) -> list[tuple[_Path, Feature]]:
    controller = reader.settings.controller
    return [
        (path, feature)
        for pattern, feature in LATER_FIELDS.items()
        if not controller.has(feature)
        for path in _iter_paths(obj, pattern)
    ]


def _iter_paths(value: Any, pattern: tuple[str, ...]) -> Iterator[_Path]:
    """Yield the paths that match a pattern and have a value."""
    if not pattern:
        yield from [()] if value else []
        return
    children = dict(enumerate(value)) if isinstance(value, list) else get_mapping(value)
    for key, child in children.items():
        if pattern[0] in ("*", key):
            yield from ((key, *rest) for rest in _iter_paths(child, pattern[1:]))


def _drop_field(value: Any, path: _Path) -> Any:
    edited = copy(value)
    if path[1:]:
        edited[path[0]] = _drop_field(value[path[0]], path[1:])
    else:
        del edited[path[0]]
    return edited


def select_stop_feature(obj: Raw, mode: str) -> Feature:
    """Return the feature that stops a service or graph in this mode."""
    is_service = kind_of(obj) == inferenceservices.KIND
    return Feature.KNATIVE_STOP if is_service and mode == "Knative" else Feature.FULL_STOP


def add_findings(outcome: Outcome, obj: Raw, mode: str, reader: Reader) -> Outcome:
    """Add the findings for the fields, the mode and the stop annotation of a service or graph."""
    if not reader.settings.controller.lacking:
        return outcome
    return replace(outcome, findings=(*outcome.findings, *_find(obj, mode, reader)))


def _find(obj: Raw, mode: str, reader: Reader) -> Iterator[Finding]:
    ref, controller = ref_of(obj), reader.settings.controller
    yield from report_unknown_fields(obj, reader)
    annotations = annotations_of(obj)
    name = annotations.get(MODE_ANNOTATION, "")
    if name in configmaps.OLD_MODE_NAMES and not controller.has(Feature.NEW_MODE_NAMES):
        yield _report_mode_name(obj, name, mode, reader)
    stop = select_stop_feature(obj, mode)
    is_stopped = annotations.get(STOP_ANNOTATION, "").lower() == "true"
    if is_stopped and not controller.has(stop):
        yield report(stop, ref, reader, path=STOP_PATH, remedy="delete it, or upgrade KServe")
    predictor = get_mapping(obj, "spec", "predictor") if controller.has(Feature.MULTI_NODE) else {}
    has_workers = predictor.get("workerSpec") is not None
    if has_workers and not is_stopped and not controller.has(Feature.KEPT_WORKERS):
        remedy = f"upgrade KServe to {Feature.KEPT_WORKERS.since}"
        yield report(Feature.KEPT_WORKERS, ref, reader, path=WORKERS_PATH, remedy=remedy)
    canaries = (
        list_items(obj.get("spec"), "canary") if controller.has(Feature.CANARY_FIELDS) else ()
    )
    has_share = mode == "Standard" and any(item.get("trafficPercent") for item in canaries)
    if has_share and not controller.has(Feature.CANARY_WEIGHTS):
        yield report(Feature.CANARY_WEIGHTS, ref, reader, path=CANARY_PATH, remedy=CANARY_REMEDY)


def _report_mode_name(obj: Raw, name: str, mode: str, reader: Reader) -> Finding:
    wanted, actual = configmaps.OLD_MODE_NAMES[name], configmaps.OLD_MODE_NAMES.get(mode, mode)
    is_service = kind_of(obj) == inferenceservices.KIND
    is_frozen = is_service and reader.settings.controller.has(Feature.RECORDED_MODE)
    effect, remedy = "", f"write {wanted}"
    if name != mode and is_marked_private(obj):
        effect = ", where another label decides whether it is public"
    if is_frozen:
        effect += ", and then rejects its updates and its deletion"
    if is_frozen and name != mode:
        remedy += f"; if the service exists, set the annotation to {actual} and delete it first"
    return Finding.of(
        codes.RELEASE_LACKS_MODE_NAME,
        ref_of(obj),
        path=format_annotation_path(MODE_ANNOTATION),
        name=name,
        actual=actual,
        effect=effect,
        remedy=remedy,
        **name_releases(Feature.NEW_MODE_NAMES, reader),
    ).lower_if(name == mode and not is_frozen)
