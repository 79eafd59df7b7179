"""Report what a service or graph asks for, but the cluster's release of KServe lacks."""

from collections.abc import Iterator
from copy import copy
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices, modes, releases, upstream
from ingressctl.api.kserve.inferenceservices import (
    MODE_ANNOTATION,
    STOP_ANNOTATION,
    SUSPEND,
    WORKERS_PATH,
    has_stop_annotation,
)
from ingressctl.api.kserve.releases import Feature, Release
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, format_annotation_path, kind_of, ref_of
from ingressctl.api.schemas import kserve_fields
from ingressctl.api.schemas.kserve_fields import Path
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.finding_codes import codes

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
    return _name_releases(feature.since, reader)


def _name_releases(since: str, reader: Reader) -> dict[str, str]:
    release = reader.settings.kserve_release or releases.STABLE.name
    return {"release": f"KServe {release}", "since": f"KServe {since}"}


def report_setting(name: str, since: Release, ref: Ref, path: str, reader: Reader) -> Finding:
    """Return the finding for an annotation or a configuration key that the release lacks."""
    return Finding.of(
        codes.RELEASE_LACKS_FEATURE,
        ref,
        path=path,
        feature=name,
        fallback="it is ignored",
        remedy="upgrade KServe",
        **_name_releases(since.name, reader),
    )


def drop_unknown_fields(obj: Raw, reader: Reader) -> Raw:
    """Return an object without the fields that the release lacks, or else the object itself."""
    for path, _ in _list_later_fields(obj, reader):
        obj = _drop_field(obj, path)
    return _drop_field(obj, ("spec", SUSPEND)) if _is_suspended_on_kserve(obj, reader) else obj


def _is_suspended_on_kserve(obj: Raw, reader: Reader) -> bool:
    has_kserve = reader.settings.controller.release is not None
    is_service = kind_of(obj) == inferenceservices.KIND
    return has_kserve and is_service and bool(get_mapping(obj, "spec").get(SUSPEND))


def report_unknown_fields(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report each field and each annotation of an object that only a later release has."""
    ref = ref_of(obj)
    for path, since in _list_later_fields(obj, reader):
        field = "".join(f"[{key}]" if isinstance(key, int) else f".{key}" for key in path)[1:]
        names = _name_releases(since.name, reader)
        yield Finding.of(codes.RELEASE_LACKS_FIELD, ref, path=field, field=field, **names)
    if _is_suspended_on_kserve(obj, reader):
        yield Finding.of(
            codes.FIELD_MAY_BE_NEWER, ref, path=f"spec.{SUSPEND}", kind=ref.kind, name=SUSPEND
        )
    if release := reader.settings.controller.release:
        yield from _report_later_annotations(obj, release, reader)


def _report_later_annotations(obj: Raw, release: Release, reader: Reader) -> Iterator[Finding]:
    for key, value in annotations_of(obj).items():
        # Whether a stop has an effect also depends on the mode, so `_find` reports it.
        if key == STOP_ANNOTATION or value == "false":
            continue
        if since := upstream.find_first_with_key(key, release):
            path = format_annotation_path(key)
            yield report_setting(f"the annotation {key}", since, ref_of(obj), path, reader)


def _list_later_fields(obj: Raw, reader: Reader) -> list[tuple[Path, Release]]:
    release = reader.settings.controller.release
    return list(kserve_fields.list_later_fields(obj, release)) if release else []


def _drop_field(value: Any, path: Path) -> Any:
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
    if reader.settings.controller.release is None:
        return outcome
    return replace(outcome, findings=(*outcome.findings, *_find(obj, mode, reader)))


def _find(obj: Raw, mode: str, reader: Reader) -> Iterator[Finding]:
    ref, controller = ref_of(obj), reader.settings.controller
    yield from report_unknown_fields(obj, reader)
    annotations = annotations_of(obj)
    name = annotations.get(MODE_ANNOTATION, "")
    if modes.is_later_name(name, controller.lacking):
        yield _report_mode_name(obj, name, mode, reader)
    stop = select_stop_feature(obj, mode)
    is_stopped = has_stop_annotation(annotations)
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
    wanted, actual = modes.OLD_BY_NEW[name], modes.OLD_BY_NEW.get(mode, mode)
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
