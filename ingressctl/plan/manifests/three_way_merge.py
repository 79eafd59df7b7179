"""Predict what `kubectl apply` or `helm upgrade` makes of a stored object.

Each sets the manifest's fields, removes those that it applied before and the manifest now omits,
and leaves the rest alone. Server-side apply also leaves a field that has a second owner.

Whether a field that the manifest omits is removed depends on how the object was last applied:

- With `kubectl apply` or Argo CD, it is if the annotation `last-applied-configuration` has it.
- With server-side apply or Helm 4, it is if the applier is its only owner in `managedFields`.
- With a Flux Kustomization, it is if only Flux or kubectl owns it. With
  `kustomize.toolkit.fluxcd.io/ssa: Merge`, only Flux may own it, and with `IfNotPresent` or
  `Ignore`, nothing is applied.
- With Helm 3, it is if Helm owns it. Helm also removes another writer's field if the previous chart
  had it, which the object does not show.
- After `kubectl create`, it never is.

If an object has neither record, the manifest replaces it. So does a manifest with a `uid`, as in
`kubectl edit`. The labels and annotations that Helm, Flux and Argo CD add are kept. If the manifest
sets a field that another writer has changed, the prediction has the manifest's value, and a notice
says when that is an assumption: server-side apply must force the conflict, and Helm 3 resets a
field of a custom resource only if its value in the chart changes.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, omit_empty, omit_keys
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Kind, Raw, annotations_of, kind_of, labels_of, ref_of, uid_of
from ingressctl.core.drift import server_defaults
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.plan.manifests import crd_defaults, deployer_habits, last_applied
from ingressctl.plan.manifests.field_owners import FieldOwners, ListKeys
from ingressctl.plan.manifests.last_applied import Method

_ADDED = (
    "app.kubernetes.io/managed-by",
    "argocd.argoproj.io/installation-id",
    "argocd.argoproj.io/instance",
    "argocd.argoproj.io/tracking-id",
    "helm.toolkit.fluxcd.io/name",
    "kustomize.toolkit.fluxcd.io/name",
    "meta.helm.sh/release-",
)
"""Prefixes of the labels and annotations that deployers add to a manifest before they apply it."""
_RESTORED = ("deployment.kubernetes.io/revision", "kubernetes.io/metadata.name")
"""The labels and annotations that Kubernetes sets again if an apply removes them."""

_STRATEGIC_KEYS: Mapping[Kind, ListKeys] = {
    DEPLOYMENT: {
        **dict.fromkeys(
            ("containers", "env", "imagePullSecrets", "initContainers", "volumes"), ("name",)
        ),
        "ports": ("containerPort",),
        "volumeMounts": ("mountPath",),
    },
    SERVICE: {"ports": ("port",)},
}
"""Client-side apply merges lists only in built-in kinds."""
_DEFAULTS: Mapping[Kind, server_defaults.Defaults] = {
    **server_defaults.OF_BUILT_IN_KINDS,
    ("", "Namespace"): {"spec.finalizers": (["kubernetes"],)},
    KNATIVE_SERVICE: {"enableServiceLinks": (False,)},
}
"""The defaults that the simulated admission of an update would not set again."""


def is_needed(live: Raw, manifest: Raw) -> bool:
    """Return whether a manifest is merged. One that was exported from a cluster is complete."""
    is_exported = uid_of(manifest) or last_applied.ANNOTATION in annotations_of(manifest)
    return bool(uid_of(live)) and not is_exported


class ThreeWayMerge:
    """The merge of a manifest, the stored object, and the fields that were last applied.

    An apply replaces a whole list, and so removes the defaults in it. The result has them again,
    unless it is the request that the webhooks receive.
    """

    def __init__(self, live: Raw, manifest: Raw, *, is_request: bool = False) -> None:
        self._live, self._manifest = live, manifest
        self._owners = FieldOwners(live)
        self.last = last_applied.find(live, manifest, self._owners)
        self._others = [item for item in self._owners.managers if item not in self.last.managers]
        self._is_server_side = self.last.method is Method.SERVER_SIDE
        # Helm 3 sends only the lists that differ from its previous manifest.
        self._sends_lists = is_request and self.last.method is not Method.HELM
        self._defaults = _DEFAULTS.get(kind_of(live), {})
        self._crd_defaults = crd_defaults.BY_GROUP.get(ref_of(live).group)
        self._list_keys = _STRATEGIC_KEYS.get(kind_of(live), {})
        if self._is_server_side:
            self._list_keys = self._owners.find_list_keys()

    def build_submitted(self) -> Raw:
        """Return the manifest with the metadata that its deployer adds."""
        added = _ADDED if self._is_server_side else (*_ADDED, last_applied.ANNOTATION)
        submitted = _copy_metadata(self._live, self._manifest, added)
        label, is_tracked = (
            deployer_habits.INSTANCE_LABEL,
            deployer_habits.has_tracking_label(self._live),
        )
        if is_tracked or (is_tracked is None and label not in labels_of(submitted)):
            labels = {label: labels_of(self._live)[label]}
            return apply_merge_patch(submitted, {"metadata": {"labels": labels}})
        return submitted

    def run(self) -> Raw:
        """Return the manifest with the stored fields that stay, apart from the server's own."""
        if deployer_habits.is_skipped_by_flux(self._live, self._manifest):
            return self._live
        foreign = self._owners.extract(*self._others)
        versions = (self.build_submitted(), self._live, self.last.applied, foreign)
        merged = self._merge_mapping("", *map(_select_content, versions))
        metadata = {**self._manifest["metadata"], **merged["metadata"]}
        status = omit_empty(status=self._manifest.get("status"))
        return _copy_metadata(self._live, {**merged, "metadata": metadata, **status}, _RESTORED)

    def iter_foreign_parts(self) -> Iterator[tuple[str, Raw]]:
        """Yield the name of each other field manager, with the fields that it owns."""
        return ((manager.name, self._owners.extract(manager)) for manager in self._others)

    def _merge(self, name: str, new: Any, live: Any, applied: Any, foreign: Any) -> Any:
        """Return the next value of a field that the manifest sets. Others own `foreign`."""
        if live is None:
            # Built-in kinds store neither an empty list nor a variable's empty value.
            is_empty = new == [] or (name, new) == ("value", "")
            return None if is_empty and self._defaults else new
        if isinstance(new, dict) and isinstance(live, dict):
            if self._is_server_side and name == "selector":  # selectors are atomic
                return new
            return self._merge_mapping(name, new, live, get_mapping(applied), get_mapping(foreign))
        if self._index(name, new) and self._index(name, live):
            items = (self._index(name, value) for value in (new, live, applied, foreign))
            merged = self._merge_mapping(name, *items, is_list=True)
            is_unchanged = merged == self._index(name, live) and self._is_in_order(name, new, live)
            return live if is_unchanged else list(merged.values())
        return live if self._only_adds_defaults(name, new, live, applied, foreign) else new

    def _only_adds_defaults(
        self, name: str, new: Any, live: Any, applied: Any, foreign: Any
    ) -> bool:
        """Return whether a value that is replaced whole will be stored as it is now."""
        if self._sends_lists or not _is_subset(new, live):
            return False
        is_untouched = self.last.method is Method.CLIENT_SIDE and new == applied and foreign is None
        if is_untouched and self._owners.managers:
            return True
        if self._crd_defaults is not None:
            return not crd_defaults.has_extra_values(live, new, self._crd_defaults)
        # Without managedFields, a patch looks like a webhook's default, but no default is a list.
        if is_untouched and not _has_extra_list(live, new):
            return True
        return not server_defaults.has_extra_values(name, live, new, self._defaults)

    def _merge_mapping(
        self, name: str, new: Raw, live: Raw, applied: Raw, foreign: Raw, *, is_list: bool = False
    ) -> dict[str, Any]:
        merged = {}
        for key in {**new, **live}:
            field = name if is_list else key
            stored = live.get(key), applied.get(key), foreign.get(key)
            if key in new:
                value = None if new[key] is None else self._merge(field, new[key], *stored)
            elif key not in applied or self._is_default(name, field, live[key]):
                value = live[key]
            else:
                value = foreign.get(key) if self._is_server_side else None
            if value is not None:
                merged[key] = value
        return merged

    def _is_default(self, parent: str, name: str, value: Any) -> bool:
        """Return whether a field only seems to be applied: an update owns its defaults as well."""
        is_exact = self.last.method in (Method.CLIENT_SIDE, Method.SERVER_SIDE)
        if is_exact or parent in ("labels", "annotations"):
            return False
        if self._crd_defaults is not None:
            return crd_defaults.is_default(name, value, self._crd_defaults)
        return bool(self._defaults) and server_defaults.is_default(
            parent, name, value, self._defaults
        )

    def _index(self, name: str, items: Any) -> dict[str, Raw]:
        """Return a list's items by their keys, or nothing if it is not merged by item."""
        keys = self._list_keys.get(name)
        if not (keys and isinstance(items, list)):
            return {}
        index = {str([get_mapping(item).get(key) for key in keys]): item for item in items}
        return index if len(index) == len(items) else {}

    def _is_in_order(self, name: str, new: list[Raw], live: list[Raw]) -> bool:
        written = self._index(name, new)
        return list(written) == [key for key in self._index(name, live) if key in written]


def _select_content(obj: Raw) -> Raw:
    """Omit the status, and all metadata except labels and annotations."""
    fields = get_mapping(obj, "metadata")
    metadata = {key: fields[key] for key in ("labels", "annotations") if key in fields}
    return {**omit_keys(obj, "status"), "metadata": metadata}


def _copy_metadata(live: Raw, obj: Raw, prefixes: tuple[str, ...]) -> Raw:
    """Add the stored labels and annotations that have these prefixes, unless `obj` sets them."""
    metadata = dict(obj["metadata"])
    for field, stored in (("labels", labels_of(live)), ("annotations", annotations_of(live))):
        if copied := {key: value for key, value in stored.items() if key.startswith(prefixes)}:
            metadata[field] = {**copied, **get_mapping(metadata, field)}
    return {**obj, "metadata": metadata}


def _has_extra_list(stored: Any, written: Any) -> bool:
    if isinstance(stored, dict):
        fields = get_mapping(written)
        return any(_has_extra_list(value, fields.get(key)) for key, value in stored.items())
    if isinstance(stored, list) and isinstance(written, list):
        return any(map(_has_extra_list, stored, written, strict=False))
    return isinstance(stored, list) and bool(stored)


def _is_subset(part: Any, whole: Any) -> bool:
    if isinstance(part, dict) and isinstance(whole, dict):
        return all(_is_subset(value, whole.get(key)) for key, value in part.items())
    if isinstance(part, list) and isinstance(whole, list):
        return len(part) == len(whole) and all(map(_is_subset, part, whole, strict=False))
    if whole is None:
        return part in (None, [], "")  # the API server omits these from built-in kinds
    return part is None or whole in (part, str(part))  # quantities are stored as strings
