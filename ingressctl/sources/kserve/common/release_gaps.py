"""Report what a service or graph asks for, but the cluster's release of KServe lacks."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import configmaps, inferenceservices, releases
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, STOP_ANNOTATION
from ingressctl.api.kserve.known_settings import LATER_FIELDS
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, format_annotation_path, kind_of, ref_of
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.finding_codes import codes

STOP_PATH = format_annotation_path(STOP_ANNOTATION)
CANARY_PATH = "spec.canary"
CANARY_REMEDY = "install ingressctl beside KServe, or use canaryTrafficPercent in Knative mode"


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
    is_released = feature.since != releases.DEVELOPMENT
    return {
        "release": f"KServe {reader.settings.kserve_release}",
        "since": f"KServe {feature.since}"
        if is_released
        else f"a release after {releases.NEWEST.name}",
    }


def drop_unknown_fields(obj: Raw, reader: Reader) -> Raw:
    """Return an object without the fields that the release lacks, or else the object itself."""
    for path in _list_unknown_fields(obj, reader):
        obj = _drop_field(obj, path)
    return obj


def _list_unknown_fields(obj: Raw, reader: Reader) -> list[tuple[str, ...]]:
    controller = reader.settings.controller
    return [
        path
        for path, feature in LATER_FIELDS.items()
        if not controller.has(feature) and get_mapping(obj, *path[:-1]).get(path[-1])
    ]


def _drop_field(obj: Raw, path: tuple[str, ...]) -> Raw:
    if path[1:]:
        return {**obj, path[0]: _drop_field(obj[path[0]], path[1:])}
    return {key: value for key, value in obj.items() if key != path[0]}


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
    for path in _list_unknown_fields(obj, reader):
        field = ".".join(path)
        names = name_releases(LATER_FIELDS[path], reader)
        yield Finding.of(codes.RELEASE_LACKS_FIELD, ref, path=field, field=field, **names)
    annotations = annotations_of(obj)
    name = annotations.get(MODE_ANNOTATION, "")
    if name in configmaps.OLD_MODE_NAMES and not controller.has(Feature.NEW_MODE_NAMES):
        yield _report_mode_name(obj, name, mode, reader)
    stop = select_stop_feature(obj, mode)
    if annotations.get(STOP_ANNOTATION, "").lower() == "true" and not controller.has(stop):
        yield report(stop, ref, reader, path=STOP_PATH, remedy="delete it, or upgrade KServe")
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
