"""Find the annotations that have no effect because they are misspelled or misplaced."""

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ingressctl.api.annotations import keys, registry, spelling, upstream_keys, validation
from ingressctl.api.annotations.registry import Annotation
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.refs import Kind, Raw, kind_of

UNKNOWN = "there is no such annotation"

_OWN_ANNOTATIONS = "metadata.annotations"
_OFF = frozenset({"false", "no", "none", "off", "disabled"})
_HOST_DOMAINS = ("", "serving.kserve.io", "serving.knative.dev")
"""Neither project has access annotations, but any tool may use a key without a domain."""


class Mistake(NamedTuple):
    """A label or annotation without effect. It never quotes a value, which could be a key."""

    key: str
    path: str
    problem: str
    """Why it has no effect, or "" if the key is unknown."""
    remedy: str
    unenforced: Annotation | None = None
    """The access annotation that the user evidently meant to set."""


def find(obj: Raw) -> Iterator[Mistake]:
    """Yield the mistakes of an object of any kind, except those that `validation` reports.

    The object may be malformed.
    """
    for field, entries, key in _iter_keys(obj):
        value = entries[key]
        if spelling.has_our_domain(key):
            mistake = _check_entry(obj, field, key, value)
        elif (meant := upstream_keys.find_meant(key)) and meant not in entries:
            problem = "there is no such label" if field.endswith("labels") else ""
            where = f", in {right}" if (right := _find_right_field(field, meant)) else ""
            mistake = Mistake(key, f'{field}["{key}"]', problem, f"did you mean {meant}{where}?")
        elif _find_right_field(field, key):
            mistake = _check_misplaced(obj, field, key)
        elif field.endswith("annotations") and upstream_keys.is_invalid_flag(key, value):
            problem, remedy = "its value is not a Boolean", 'write "true" or "false"'
            mistake = Mistake(key, f'{field}["{key}"]', problem, remedy)
        else:
            mistake = _check_foreign_key(obj, key) if field == _OWN_ANNOTATIONS else None
            mistake = mistake or _check_invented_key(obj, field, key)
        if mistake and not _is_invalid(obj, mistake):
            yield mistake


def find_denial(obj: Raw) -> str:
    """Return why a mistake makes the gateway deny all requests to the object, or "".

    Earlier releases admitted most mistakes, so only one that leaves a model open to anonymous
    callers stops it from serving. A variation such as ``ratelimit`` has always been invalid.
    """
    for mistake in _find_in_our_domain(obj):
        meant = mistake.unenforced
        is_open = meant and meant.access == "credentials" and not _has_credentials(obj)
        if is_open or _is_invalid(obj, mistake):
            return f"{mistake.path}: {mistake.problem or UNKNOWN}; {mistake.remedy}"
    return ""


def _find_in_our_domain(obj: Raw) -> Iterator[Mistake]:
    """Yield the mistakes that can cause a denial, without the costly check of other keys."""
    for field, entries, key in _iter_keys(obj):
        if not spelling.has_our_domain(key):
            continue
        if mistake := _check_entry(obj, field, key, entries[key]):
            yield mistake


def _is_invalid(obj: Raw, mistake: Mistake) -> bool:
    meant = mistake.path.startswith(_OWN_ANNOTATIONS) and spelling.find_variation(mistake.key)
    return bool(meant and meant.applies_to(kind_of(obj)))


def _has_credentials(obj: Raw) -> bool:
    found = map(registry.BY_KEY.get, _get_annotations(obj))
    return any(
        definition and definition.access == "credentials" and definition.applies_to(kind_of(obj))
        for definition in found
    )


def _get_annotations(obj: Raw) -> Mapping[str, Any]:
    return get_mapping(obj.get("metadata"), "annotations")


def _iter_keys(obj: Raw) -> Iterator[tuple[str, Mapping[str, Any], str]]:
    """Yield each label and annotation key, after the path and the content of its field."""
    for path, parent in _list_parents(obj):
        for name in ("annotations", "labels") if parent else ():
            entries = get_mapping(parent, name)
            for key in entries:
                if isinstance(key, str):
                    yield f"{path}.{name}", entries, key


def _list_parents(obj: Raw) -> Iterator[tuple[str, object]]:
    spec = get_mapping(obj, "spec")
    yield "metadata", obj.get("metadata")
    yield "spec", spec
    yield "spec.template.metadata", get_mapping(spec, "template").get("metadata")
    for name in COMPONENTS:
        yield f"spec.{name}", spec.get(name)
    canaries = spec.get("canary")
    for index, canary in enumerate(canaries if isinstance(canaries, list | tuple) else ()):
        yield f"spec.canary[{index}].predictor", get_mapping(canary, "predictor")


def _check_entry(obj: Raw, field: str, key: str, value: object) -> Mistake | None:
    meant, path, kind = spelling.find_meant(key), f'{field}["{key}"]', kind_of(obj)
    if meant is None:
        is_unknown = key.startswith(keys.PREFIX) and key not in registry.INTERNAL_KEYS
        is_own = field == _OWN_ANNOTATIONS
        return Mistake(key, path, "", _list_choices(kind)) if is_unknown and is_own else None
    if not meant.applies_to(kind):
        problem, remedy = f"it is not read from kind {kind[1]}", f"set {_format_target(meant)}"
    elif field != _OWN_ANNOTATIONS:
        problem = "it is a label" if field.endswith("labels") else "it is not on the object itself"
        remedy = f"set {meant.key} in the object's own {_OWN_ANNOTATIONS}"
    elif key != meant.key:
        problem, remedy = "", f"did you mean {meant.key}?"
    else:
        return _check_value(obj, meant, path, value)
    is_wanted = meant.access and str(value).strip().lower() not in _OFF
    return Mistake(key, path, problem, remedy, meant if is_wanted else None)


def _check_value(obj: Raw, annotation: Annotation, path: str, value: object) -> Mistake | None:
    if annotation.requires and annotation.requires not in _get_annotations(obj):
        problem = f"it needs {annotation.requires}"
        return Mistake(annotation.key, path, problem, "add that annotation, or remove this one")
    error = validation.check(annotation, value) if annotation.is_lenient else None
    return Mistake(annotation.key, path, error.message, error.remedy) if error else None


def _find_right_field(field: str, key: str) -> str:
    """Return the field beside this one in which another project reads a key, or ""."""
    parent, _, name = field.rpartition(".")
    right = upstream_keys.find_field(key)
    return f"{parent}.{right}" if right not in ("", name) else ""


def _check_misplaced(obj: Raw, field: str, key: str) -> Mistake | None:
    """Report a label that must be an annotation, or the reverse.

    A key that is in both fields is not reported: it takes effect, and the copy may serve another
    purpose.
    """
    right = _find_right_field(field, key)
    if any((other, name) == (right, key) for other, _, name in _iter_keys(obj)):
        return None
    problem = "it is an annotation, but must be a label"
    if field.endswith("labels"):
        problem = "it is a label, but must be an annotation"
    return Mistake(key, f'{field}["{key}"]', problem, f"move it to {right}")


def _check_foreign_key(obj: Raw, key: str) -> Mistake | None:
    domain, _, name = key.rpartition("/")
    meant = registry.BY_KEY.get(keys.PREFIX + name) if domain in _HOST_DOMAINS else None
    if meant is None or not meant.access or not meant.applies_to(kind_of(obj)):
        return None
    if meant.key in _get_annotations(obj):
        return None
    return Mistake(key, f'{_OWN_ANNOTATIONS}["{key}"]', "", f"did you mean {meant.key}?")


def _check_invented_key(obj: Raw, field: str, key: str) -> Mistake | None:
    if not upstream_keys.is_invented(key) or kind_of(obj) not in registry.KSERVE:
        return None
    remedy = "remove it, unless a fork of KServe or another tool reads it"
    if similar := upstream_keys.find_similar(key):
        remedy = f"did you mean {similar}? Otherwise, {remedy}"
    return Mistake(key, f'{field}["{key}"]', "KServe has no such setting", remedy)


def _format_target(annotation: Annotation) -> str:
    kinds = [kind for kind in annotation.kinds if kind not in registry.KNATIVE_ROUTES]
    return f"{annotation.key} on the {' or '.join(map(registry.format_kind, kinds))}"


def _list_choices(kind: Kind) -> str:
    known = (annotation.key for annotation in registry.ANNOTATIONS if annotation.applies_to(kind))
    names = sorted(key.removeprefix(keys.PREFIX) for key in known)
    return f"remove it, or use one of: {', '.join(names)}"
