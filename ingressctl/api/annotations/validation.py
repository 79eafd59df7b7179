"""Validate the values of the annotations that apply to an object."""

from collections.abc import Callable, Iterator

from ingressctl.api.admission import FieldError
from ingressctl.api.annotations import registry, spelling
from ingressctl.api.annotations.registry import Annotation
from ingressctl.api.formats.annotation_values import InvalidValueError
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, annotations_of, format_annotation_path, kind_of
from ingressctl.api.switches import Switch

_ACCESS_REMEDY = "correct the annotation, with which the gateway would deny every request"


def find_errors(obj: Raw, is_enabled: Callable[[Switch], bool]) -> Iterator[FieldError]:
    """Report the annotations for which an object is refused."""
    annotations = get_mapping(obj.get("metadata"), "annotations")
    for key, value in annotations.items():
        known = registry.BY_KEY.get(key)
        if known is None:
            meant = spelling.find_variation(str(key))
            if meant and meant.applies_to(kind_of(obj)):
                problem = f"unknown annotation; did you mean {meant.key}?"
                yield FieldError(problem, format_annotation_path(key), _ACCESS_REMEDY)
        elif _is_enforced(known, obj, is_enabled) and (error := check(known, value)):
            yield error


def check(annotation: Annotation, value: object) -> FieldError | None:
    """Return why a value is invalid, or None."""
    try:
        annotation.parse(str(value))
    except ValueError as error:
        remedy = _ACCESS_REMEDY if annotation.access else f"use a value like {annotation.example}"
        prefix = f"invalid {annotation.value_name}: " if annotation.value_name else ""
        return FieldError(
            f"{prefix}{error}",
            format_annotation_path(annotation.key),
            error.remedy if isinstance(error, InvalidValueError) else remedy,
        )
    return None


def _is_enforced(annotation: Annotation, obj: Raw, is_enabled: Callable[[Switch], bool]) -> bool:
    return (
        not annotation.is_lenient
        and annotation.applies_to(kind_of(obj))
        and (not annotation.requires or annotation.requires in annotations_of(obj))
        and (annotation.switch is None or is_enabled(annotation.switch))
    )
