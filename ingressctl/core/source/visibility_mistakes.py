"""Find the visibility settings that were meant to make an object private but have no effect.

There are three visibility label keys, and each applies in a different context. All of them ignore
values other than `cluster-local`, and none works as an annotation or on a pod template.
"""

import difflib
import re
from collections.abc import Iterator, Mapping
from functools import lru_cache

from ingressctl.api.formats.messages import field_paths
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    RETIRED_VISIBILITY,
)
from ingressctl.api.refs import MAPPINGS, Raw, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes

KEYS = (KNATIVE_VISIBILITY, KSERVE_VISIBILITY)
ALL_KEYS = (*KEYS, RETIRED_VISIBILITY)
EXPOSED = "exposed"
"""The value of KServe's label that publishes a graph in front of private models. OpenShift AI
creates a model's Route for it."""
PUBLIC_VALUES = frozenset(
    {"public", "exposed", "external", "externalip", "cluster-external", "false"}
)
"""Values that ask for public visibility, which is the default."""

_OWN_LABELS = "metadata.labels"
_EXPOSED_LABEL = (_OWN_LABELS, KSERVE_VISIBILITY, EXPOSED)
_NETWORKING_PREFIXES = ("networking.kserve.io/", "networking.knative.dev/")
_UPSTREAM_DOMAIN = re.compile(r"(.+\.)?(kserve|knative)(\.[a-z]{2,3})?")
_MIN_DOMAIN_SIMILARITY = 0.9


class LabeledObject(Value, frozen=True):
    """An object and how its visibility is read.

    `right` is the effective key; with `both`, either key works. `nested` has the paths of other
    fields with `labels` and `annotations`, in which the settings have no effect.
    """

    obj: Raw
    right: str
    both: bool = False
    nested: tuple[str, ...] = ()


def find(subject: LabeledObject, reader: Reader | None = None) -> Iterator[Finding]:
    """Report the ineffective settings of an object, unless its own labels make it private."""
    labels = _read_strings(subject.obj, _OWN_LABELS)
    if labels.get(subject.right) == CLUSTER_LOCAL:
        return
    other = next(key for key in KEYS if key != subject.right)
    if labels.get(other) == CLUSTER_LOCAL:
        code = codes.VISIBILITY_LABEL_FOR_OTHER_MODE
        if subject.both:
            code = codes.VISIBILITY_LABEL_IGNORED_BY_KSERVE
        path = f'{_OWN_LABELS}["{other}"]'
        yield Finding.of(code, ref_of(subject.obj), path=path, written=other, right=subject.right)
        return
    for parent in ("metadata", *subject.nested):
        yield from find_in(subject, parent, reader)


def find_in(subject: LabeledObject, parent: str, reader: Reader | None) -> Iterator[Finding]:
    """Report each visibility setting among the labels and annotations of the field `parent`."""
    for field in (f"{parent}.labels", f"{parent}.annotations"):
        for key, value in _read_strings(subject.obj, field).items():
            if not is_candidate(key) or (field, key, value) == _EXPOSED_LABEL:
                continue
            is_own_label = field == _OWN_LABELS and key in ALL_KEYS
            if is_own_label and _selects_domain(subject, key, value, reader):
                continue
            if _is_visibility_setting(key, value):
                yield _report_ignored(subject, field, key, value)


@lru_cache(maxsize=4096)
def is_candidate(key: object) -> bool:
    """Return whether a key could be meant as a visibility label, given the right value."""
    return has_visibility_name(str(key)) or str(key).startswith(_NETWORKING_PREFIXES)


def _selects_domain(subject: LabeledObject, key: str, value: str, reader: Reader | None) -> bool:
    """Return whether config-domain gives a label a meaning. Standard mode does not read it."""
    if reader is None or subject.right != KNATIVE_VISIBILITY:
        return False
    try:
        return any((key, value) in domain.selector for domain in knative_hosts.list_domains(reader))
    except ConfigError:
        return False


def _read_strings(obj: Raw, path: str) -> Mapping[str, str]:
    """Return the string entries of the mapping at a path.

    The object may be malformed, which is reported separately.
    """
    found = field_paths.get_value(obj, path)
    items = found.items() if found and isinstance(found, MAPPINGS) else ()
    return {key: text for key, text in items if isinstance(key, str) and isinstance(text, str)}


def _report_ignored(subject: LabeledObject, field: str, key: str, value: str) -> Finding:
    """Report an ignored key, at a lower severity if it asks for public visibility."""
    hints = {_OWN_LABELS: "", "metadata.annotations": " (an annotation, but it must be a label)"}
    return Finding.of(
        codes.VISIBILITY_SETTING_HAS_NO_EFFECT
        if value.strip().lower() in PUBLIC_VALUES
        else codes.UNRECOGNIZED_VISIBILITY_LABEL,
        ref_of(subject.obj),
        path=f'{field}["{key}"]',
        key=key + hints.get(field, f" (read only from {_OWN_LABELS})"),
        value=value,
        right=subject.right,
    )


def _is_visibility_setting(key: str, value: str) -> bool:
    """Return whether an entry looks like KServe's or Knative's visibility setting.

    Other tools have a label `visibility` too, so its prefix or its value must be KServe's.
    """
    is_upstream_key = has_visibility_name(key) and _has_upstream_domain(key.lower())
    return is_upstream_key or _is_similar(value, CLUSTER_LOCAL)


def _has_upstream_domain(key: str) -> bool:
    """Return whether a key is under KServe's or Knative's domain, or a misspelling of either.

    A team's own domain may contain their names, as ``kserve.example.com`` does.
    """
    domain = key.partition("/")[0] if "/" in key else re.sub(r"[._-]?[^._-]*$", "", key)
    return bool(_UPSTREAM_DOMAIN.fullmatch(domain)) or any(
        _measure_similarity(f"{domain}/", prefix) >= _MIN_DOMAIN_SIMILARITY
        for prefix in _NETWORKING_PREFIXES
    )


def has_visibility_name(key: str) -> bool:
    """Return whether a key ends in "visibility", or in a misspelling of it."""
    return _is_similar(re.split(r"[/._-]", key)[-1], "visibility")


def _is_similar(text: str, expected: str) -> bool:
    return abs(len(text) - len(expected)) <= 3 and _measure_similarity(text.lower(), expected) > 0.8


@lru_cache(maxsize=4096)
def _measure_similarity(text: str, expected: str) -> float:
    if len(set(expected) - set(text)) > 3:  # avoids most of the slow comparisons
        return 0
    return difflib.SequenceMatcher(None, text, expected).ratio()
