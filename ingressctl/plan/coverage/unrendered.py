"""Find the changes to input whose objects are unknown, such as templates and remote charts."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import chain, zip_longest
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.coverage import objects
from ingressctl.plan.coverage.gaps import Cause, Gap
from ingressctl.plan.coverage.objects import ObjectChange
from ingressctl.plan.coverage.references import Reference
from ingressctl.plan.coverage.relations import RelatedObjects, is_model, list_words
from ingressctl.plan.manifests import values
from ingressctl.plan.repository.unrendered import Form, Unrendered

_RENDER = "render both versions, for example with helm template, and compare those"
CAUSES: Mapping[Form, Cause] = {
    "Chart": Cause(
        "ingressctl cannot render the chart {details}",
        "make it render with helm template, or review the change and accept it",
    ),
    "Plugin": Cause(
        "the kustomize plugin {details} may deploy it, and ingressctl does not run plugins",
        "build both versions with the plugin, and compare those",
    ),
    "Release": Cause(
        "the chart or some values of the Helm release {details} are not in the repository",
        "review the effect on requests yourself, then accept the change",
    ),
    "Remote": Cause(
        "ingressctl does not fetch the remote manifests of {details}",
        "vendor the manifests, or pass both versions with -f and --against",
    ),
    "Revision": Cause(
        "ingressctl does not read the targetRevision of Application {details}",
        "check out the new revision, and compare it with --against git:OLD",
    ),
    "Setting": Cause(
        "ingressctl does not evaluate a setting of {details}",
        "review the effect on requests yourself, then accept the change",
    ),
    "Template": Cause(
        "ingressctl reads no objects from templates or encrypted files",
        "render both versions, and compare those",
    ),
    "Unit": Cause(
        "the objects are unknown",
        "see the notice about this file, and check the rendered manifests with -f",
    ),
    "Values": Cause("no Application or HelmRelease of a local chart names {details}", _RENDER),
}
NOT_COMPARED = Cause(
    "ingressctl does not render {details}, so it is unknown whether the cluster differs",
    "pass the rendered manifests with another -f",
    is_minor=True,
)

_NAMED_AFTER_FILES = ("Plugin", "Remote", "Setting", "Template", "Unit", "Values")
_SOURCE_KINDS = (
    "Application",
    "ApplicationSet",
    "ConfigMap",
    "HelmChart",
    "HelmRelease",
    "Kustomization",
)
"""These may deploy further objects, or supply their values."""

# These texts are not valid YAML, so patterns find fields such as ``kind: HTTPRoute`` in them.
_DEFINES_MODEL = re.compile(
    r"serving\.(?:kserve\.io|knative\.dev)/v1|inference\.networking\.(?:x-)?k8s\.io/v1"
    r"|name[\"']?: *[\"']?(?:inferenceservice-config|config-(?:domain|network|istio|gateway))\b"
)
_DEFINES_ROUTE = re.compile(
    r"kind[\"']? *[:=] *[\"']?(?:\w*Route|Ingress|VirtualService|HTTPProxy|DestinationRule"
    r"|\w+Policy|EnvoyFilter|\w+Authentication)\b"
)
_DEFINES_POLICY = re.compile(r"targetRefs?[\"']? *[:=]")
_DEFINES_GATEWAY = re.compile(r"(?m)^kind: *[\"']?Gateway(?:Class)?\b")
_VALUE = re.compile(r"""[:=,\[] *["']?([a-z0-9][a-z0-9-]*+)(?!["']?:\s|\w)""")
"""Captures a name at the start of a value, such as ``iris`` in ``host: iris.lab``, but no key."""
_READS_VALUES = re.compile(r"valuesFrom|substituteFrom|fromConfigMap")
_NAME_HASH = re.compile(r"-[a-z0-9]{10}$")
"""The suffix that kustomize gives to a generated ConfigMap."""
_TEMPLATE_ACTION = re.compile(r"\{\{.*?\}\}")
_MODEL_VALUE = re.compile(r"inference-?(?:service|graph|pool)|kserve|knative", re.IGNORECASE)
_ROUTE_VALUE = re.compile(r"ingress|route|virtual-?service|extra(?:Obj|Man|Dep)", re.IGNORECASE)


class _Unmatched(NamedTuple):
    """The items of one form and name that have no equal in the other version."""

    old: list[Unrendered]
    new: list[Unrendered]


def find_changes(
    before: Sequence[Unrendered],
    after: Sequence[Unrendered],
    *,
    prunes: bool,
    is_changed: Callable[[str], bool] = lambda _: True,
) -> list[tuple[Unrendered, ...]]:
    """Return the versions of each changed item, the newer first. `prunes` includes deleted ones.

    Items are matched by name, because a baseline directory may have them at another depth.
    """

    def is_touched(item: Unrendered) -> bool:
        return any(is_changed(part.origin.file) for part in item.parts.values())

    # Group the items by form and name, and cancel out those with equal content. Of several equal
    # items, those in untouched files are the ones that stay.
    groups: dict[tuple[Ref, bool], _Unmatched] = defaultdict(lambda: _Unmatched(old=[], new=[]))
    for item in sorted(before, key=is_touched):
        groups[get_ref(item), item.is_edit_only].old.append(item)
    for item in sorted(after, key=is_touched):
        group, contents = groups[get_ref(item), item.is_edit_only], item.get_contents()
        if same := next((old for old in group.old if old.get_contents() == contents), None):
            group.old.remove(same)
        else:
            group.new.append(item)
    _drop_renamed(list(groups.values()))

    # Pair the rest as edits. An item without a partner is added or deleted.
    changes: list[tuple[Unrendered, ...]] = []
    for group in groups.values():
        for new, old in zip_longest(group.new, group.old):
            if new and old:
                changes.append((new, old))
            elif new and not new.is_edit_only:
                changes.append((new,))
            elif old and prunes and not old.is_edit_only:
                changes.append((old,))
    return changes


def _drop_renamed(groups: Sequence[_Unmatched]) -> None:
    """Cancel out the items that are named after a file, and that differ only in file names."""
    unmatched = {
        _identify_content(item): (group, item)
        for group in groups
        for item in group.old
        if item.form in _NAMED_AFTER_FILES
    }
    for group in groups:
        for item in list(group.new):
            if found := unmatched.pop(_identify_content(item), None):
                former_group, former = found
                former_group.old.remove(former)
                group.new.remove(item)


def _identify_content(item: Unrendered) -> tuple[object, ...]:
    return item.form, *sorted((part.data, part.scope or "") for part in item.parts.values())


def iter_gaps(changes: Sequence[tuple[Unrendered, ...]], related: RelatedObjects) -> Iterator[Gap]:
    """Yield the changes that may affect a model."""
    for versions in changes:
        item = versions[0]
        is_relevant = any(is_related(version, related) for version in versions)
        if is_relevant and _may_change_routes(versions, related):
            reason = next((version.reason for version in versions if version.reason), "")
            detail = f"{item.name}: {reason}" if reason else item.name
            yield Gap(get_ref(item), CAUSES[item.form], _list_changed(versions), (detail,))


def _may_change_routes(versions: tuple[Unrendered, ...], related: RelatedObjects) -> bool:
    """Return False if only files have moved, or manifests differ in what routes no model."""
    if len(versions) == 1 or versions[0].form not in _NAMED_AFTER_FILES:
        return True
    (new_texts, new), (old_texts, old) = map(_split_parts, versions)
    if sorted(old_texts) != sorted(new_texts):
        return True
    related = RelatedObjects(chain(related.objects, *old.values(), *new.values()))
    for ref, scope in old.keys() | new.keys():
        for before, after in zip_longest(old[ref, scope], new[ref, scope]):
            if before == after or not (related.has(ref) or _is_source(ref, versions, related)):
                continue
            is_edit = before and after and ref.kind not in _SOURCE_KINDS
            if not is_edit or objects.may_change_routes(_omit_closing(ref, before, after)):
                return True
    return False


def _omit_closing(ref: Ref, before: Raw, after: Raw) -> ObjectChange:
    """Return an edit without the cluster-local labels that a model gains, which open nothing."""
    keys = (KNATIVE_VISIBILITY, KSERVE_VISIBILITY) if is_model(ref) else ()
    gained = {key: CLUSTER_LOCAL for key in keys if labels_of(after).get(key) == CLUSTER_LOCAL}
    closed = apply_merge_patch(before, {"metadata": {"labels": gained}}) if gained else before
    return ObjectChange(ref, closed, after, None)


def _is_source(ref: Ref, versions: Sequence[Unrendered], related: RelatedObjects) -> bool:
    """Return whether an object may deploy others, supply their values, or configure a proxy."""
    if ref.group_kind != CONFIG_MAP:
        return ref.kind in _SOURCE_KINDS
    texts = (
        part.data.decode(errors="replace") for item in versions for part in item.parts.values()
    )
    name = _NAME_HASH.sub("", ref.name)
    return any(
        _READS_VALUES.search(text) or _DEFINES_MODEL.search(text) or _names_model(text, related)
        for text in texts
        if name in text
    )


def _split_parts(item: Unrendered) -> tuple[list[bytes], dict[tuple[Ref, str], list[Raw]]]:
    """Return the parts that are compared as text, and the objects in the others by their scope."""
    texts = []
    found: dict[tuple[Ref, str], list[Raw]] = defaultdict(list)
    for part in item.parts.values():
        if part.scope is None or (parsed := values.parse_objects(part.data)) is None:
            texts.append(part.data)
            continue
        for obj in parsed:
            found[ref_of(obj), part.scope].append(obj)
    return texts, found


def get_ref(item: Unrendered) -> Ref:
    """Return the name under which the item can be suppressed, such as ``Chart/iris``."""
    return Ref("", item.form, "", item.name)


def is_related(item: Unrendered, related: RelatedObjects) -> bool:
    """Return whether the item may define a model, a route to one, or its gateway."""
    if item.has_models or related.names_product(item.source):
        return True
    for name, part in item.parts.items():
        text = part.data.decode(errors="replace")
        if _DEFINES_MODEL.search(text):
            return True
        if _DEFINES_ROUTE.search(text) and _names_model(text, related):
            return True
        if _DEFINES_POLICY.search(text) and _names_any(text, related, "Gateway", "HTTPRoute"):
            return True
        if _DEFINES_GATEWAY.search(text):
            # The Gateway's name may be in another file, such as the chart's values.
            whole = b"\n".join(other.data for other in item.parts.values()).decode(errors="replace")
            if _names_any(whole, related, "Gateway", "GatewayClass"):
                return True
        if "values" in name and _has_model_values(values.parse_mapping(part.data), related):
            return True
    return False


def may_define_model(item: Unrendered) -> bool:
    """Return whether an item may hold a model itself, and not only the platform for one."""
    texts = (part.data.decode(errors="replace") for part in item.parts.values())
    return item.has_models or any(re.search("inference-?service", text, re.I) for text in texts)


def _names_model(text: str, related: RelatedObjects) -> bool:
    """Return whether a value in the text is a model's Service, or a host that starts with one."""
    words = set(_VALUE.findall(_TEMPLATE_ACTION.sub("x", f": {text}")))
    services = related.list_names("Service")
    return any(
        word in services or related.is_generated(Reference("backend", "", "", word))
        for word in words
    )


def _names_any(text: str, related: RelatedObjects, *kinds: str) -> bool:
    return not list_words(text).isdisjoint(related.list_names(*kinds))


def _has_model_values(value: Any, related: RelatedObjects) -> bool:
    """Return whether Helm values have a model's settings, or a route to a model.

    A client's URL for a model is neither.
    """
    for key, item in get_mapping(value).items():
        if any(_MODEL_VALUE.fullmatch(name.removesuffix("s")) for name in str(key).split(".")):
            return True
        if _ROUTE_VALUE.search(str(key)) and _names_model(str(item), related):
            return True
        if _has_model_values(item, related):
            return True
    return False


def _list_changed(versions: tuple[Unrendered, ...]) -> tuple[Origin, ...]:
    """Return the locations of the parts that differ, in the newer version if it has the part."""
    parts = {name: part for item in reversed(versions) for name, part in item.parts.items()}
    newer = versions[0].get_contents()
    older = versions[1].get_contents() if len(versions) > 1 else {}
    return tuple(part.origin for name, part in parts.items() if newer.get(name) != older.get(name))
