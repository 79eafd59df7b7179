"""Read the patches of a collected kustomization."""

import os.path
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw, group_of
from ingressctl.plan.manifests import values

_CUSTOM_KINDS = frozenset(
    (
        *("Application", "ApplicationSet", "DomainMapping", "Gateway", "HTTPRoute", "HelmRelease"),
        *("InferenceGraph", "InferenceService", "Kustomization", "VirtualService"),
    )
)
"""Common kinds that are certainly custom resources, for targets that name no group."""


class Patch(NamedTuple):
    """An entry of `patches`. Each body is an object or a list of JSON Patch operations."""

    entry: Raw
    bodies: tuple[Any, ...]

    @property
    def target(self) -> Raw:
        """The selector, which is empty if the bodies name their objects."""
        return get_mapping(self.entry, "target")

    def may_merge_built_in_kind(self) -> bool:
        """Return whether the result can depend on the merge keys in Kubernetes' schema."""
        merged = [body for body in self.bodies if not isinstance(body, list)]
        if self.target:
            is_custom = get_text(self.target, "kind") in _CUSTOM_KINDS
            return bool(merged) and not (is_custom or _is_custom(get_text(self.target, "group")))
        groups = (group_of(get_text(body, "apiVersion")) for body in merged)
        return not (self.bodies and all(map(_is_custom, groups)))


def read(content: Mapping[str, Any], directory: str, files: Mapping[str, bytes]) -> Iterator[Patch]:
    """Yield the entries of the three patch fields, in the order in which kustomize applies them."""
    entries = (
        *({"path": name} for name in get_list(content, "patchesStrategicMerge")),
        *get_list(content, "patches"),
        *get_list(content, "patchesJson6902"),
    )
    for item in entries:
        entry = item if isinstance(item, dict) else {"path": item}
        path = os.path.normpath(os.path.join(directory, get_text(entry, "path")))
        data = files.get(path) or get_text(entry, "patch").encode()
        yield Patch(entry, values.parse_documents(data))


def _is_custom(group: str) -> bool:
    return group == "gateway.networking.k8s.io" or (
        group.replace(".", "").replace("-", "").isalnum()
        and "." in group
        and not group.endswith(".k8s.io")
    )
