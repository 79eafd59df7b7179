"""Find the changes to input whose objects are unknown, such as templates and remote charts."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import zip_longest
from typing import Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.coverage.gaps import Cause, Gap
from ingressctl.plan.coverage.references import Reference
from ingressctl.plan.coverage.ties import Ties, list_words
from ingressctl.plan.manifests import values
from ingressctl.plan.repository.unrendered import Form, Unrendered

_RENDER = "render both versions, for example with helm template, and compare those"
CAUSES: Mapping[Form, Cause] = {
    "Chart": Cause(
        "ingressctl cannot render the chart {details}",
        "make it render with helm template, or review the change and accept it",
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
_MODEL_VALUE = re.compile(r"inference-?(?:service|graph|pool)|kserve|knative", re.IGNORECASE)
_ROUTE_VALUE = re.compile(r"ingress|route|virtual-?service|extra(?:Obj|Man|Dep)", re.IGNORECASE)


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
    sides: dict[tuple[str, str], tuple[list[Unrendered], list[Unrendered]]] = {}

    def is_touched(item: Unrendered) -> bool:
        return any(is_changed(part.origin.file) for part in item.parts.values())

    # Of several equal items, those in untouched files are the ones that stay.
    before, after = sorted(before, key=is_touched), sorted(after, key=is_touched)
    for item in before:
        sides.setdefault((item.form, item.name), ([], []))[1].append(item)
    for item in after:
        new, old = sides.setdefault((item.form, item.name), ([], []))
        if same := next((one for one in old if one.get_contents() == item.get_contents()), None):
            old.remove(same)
        else:
            new.append(item)
    pairs = (pair for new, old in sides.values() for pair in zip_longest(new, old))
    versions = (tuple(filter(None, pair)) for pair in pairs if pair[0] or prunes)
    return [found for found in versions if found[1:] or not found[0].is_edit_only]


def iter_gaps(changes: Sequence[tuple[Unrendered, ...]], ties: Ties) -> Iterator[Gap]:
    """Yield the changes that may affect a model."""
    for versions in changes:
        item = versions[0]
        if any(is_tied(version, ties) for version in versions):
            reason = next((version.reason for version in versions if version.reason), "")
            detail = f"{item.name}: {reason}" if reason else item.name
            yield Gap(get_ref(item), CAUSES[item.form], _list_changed(versions), (detail,))


def get_ref(item: Unrendered) -> Ref:
    """Return the name under which the item can be suppressed, such as ``Chart/iris``."""
    return Ref("", item.form, "", item.name)


def is_tied(item: Unrendered, ties: Ties) -> bool:
    """Return whether the item may define a model, a route to one, or its gateway."""
    if item.has_models or ties.names_product(item.source):
        return True
    for name, part in item.parts.items():
        text = part.data.decode(errors="replace")
        if _DEFINES_MODEL.search(text) or (
            _DEFINES_ROUTE.search(text) and _names_model(text, ties)
        ):
            return True
        if _DEFINES_POLICY.search(text) and _names_any(text, ties, "Gateway", "HTTPRoute"):
            return True
        if _DEFINES_GATEWAY.search(text):
            whole = b"\n".join(one.data for one in item.parts.values()).decode(errors="replace")
            if _names_any(whole, ties, "Gateway", "GatewayClass"):
                return True
        if "values" in name and _has_model_values(values.parse_mapping(part.data), ties):
            return True
    return False


def may_define_model(item: Unrendered) -> bool:
    """Return whether an item may hold a model itself, and not only the platform for one."""
    texts = (part.data.decode(errors="replace") for part in item.parts.values())
    return item.has_models or any(re.search("inference-?service", text, re.I) for text in texts)


def _names_model(text: str, ties: Ties) -> bool:
    """Return whether a value in the text is a model's Service, or a host that starts with one."""
    words = set(_VALUE.findall(re.sub(r"\{\{.*?\}\}", "x", f": {text}")))
    services = ties.list_names("Service")
    return any(
        word in services or ties.is_generated(Reference("backend", "", "", word)) for word in words
    )


def _names_any(text: str, ties: Ties, *kinds: str) -> bool:
    return not list_words(text).isdisjoint(ties.list_names(*kinds))


def _has_model_values(value: Any, ties: Ties) -> bool:
    """Look for a model's settings, or for a route to one. A client's URL for it is neither."""
    return any(
        any(_MODEL_VALUE.fullmatch(name.removesuffix("s")) for name in str(key).split("."))
        or (_ROUTE_VALUE.search(str(key)) and _names_model(str(item), ties))
        or _has_model_values(item, ties)
        for key, item in get_mapping(value).items()
    )


def _list_changed(versions: tuple[Unrendered, ...]) -> tuple[Origin, ...]:
    parts = {name: part for item in reversed(versions) for name, part in item.parts.items()}
    contents = [item.get_contents() for item in versions] + [{}]
    return tuple(
        part.origin
        for name, part in parts.items()
        if contents[0].get(name) != contents[1].get(name)
    )
