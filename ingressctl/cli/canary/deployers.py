"""Warn that Flux or Argo CD will undo a change made in the cluster, or will never undo it."""

import shlex
from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.deployers import ARGO_CD
from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.refs import MAPPINGS, Raw, annotations_of, labels_of, ref_of
from ingressctl.cli.canary.storage import FIELD_MANAGER
from ingressctl.core.drift import managed_fields

_KUSTOMIZE, _HELM = "kustomize.toolkit.fluxcd.io", "helm.toolkit.fluxcd.io"
_NOT_APPLIED = {"reconcile": ("disabled",), "ssa": ("ignore", "ifnotpresent")}
"""The values of Flux's control keys under which it does not update an existing object."""
_STAYS_ABORTED = "stays at 0%; revert it in Git, or raise attempt to retry it"
_APPLICATION_SET = (
    " (under an ApplicationSet, first add /spec/syncPolicy to its ignoreApplicationDifferences, or "
    "it undoes this)"
)


class Deployer(NamedTuple):
    """The object that applies a service from Git, when it does so, and how to stop it."""

    name: str
    occasion: str
    suspend: str
    caveat: str = ""


def list_warnings(before: Raw, after: Raw, *, is_kept_abort: bool = False) -> Iterator[str]:
    """Yield the warnings for an edit of a stored service. A kept abort outlasts a sync."""
    deployer = _find_flux(before) or _find_argo(before)
    if deployer is None or after == before:
        return
    if omit_keys(after, "status") == omit_keys(before, "status"):  # which no deployer writes
        if is_kept_abort:
            yield f"{deployer.name} still has the aborted model. It {_STAYS_ABORTED}"
    elif deployer.occasion and is_kept_abort:
        yield (
            f"{deployer.name} manages {ref_of(before)}, and restores the plan {deployer.occasion}. "
            f"The aborted model then {_STAYS_ABORTED}"
        )
    elif deployer.occasion:
        yield (
            f"{deployer.name} manages {ref_of(before)}, and restores the values in Git "
            f"{deployer.occasion}. Make the same change in Git (this command edits a manifest with "
            f"-f FILE), and until then run{deployer.caveat}: {deployer.suspend}"
        )
    entries = managed_fields.list_entries(before)
    written = next((entry for entry in entries if entry.get("manager") == FIELD_MANAGER), {})
    owned = get_mapping(get_mapping(written, "fieldsV1"), "f:spec")
    for path in _list_added_fields(before.get("spec"), after.get("spec"), owned, "spec"):
        yield (
            f"unless the manifest in Git sets {path}, {deployer.name} never resets it, and it also "
            "applies to later models. Add the field to the manifest, so that Git controls it"
        )


def _find_flux(obj: Raw) -> Deployer | None:
    labels = labels_of(obj)
    for group, kind in ((_KUSTOMIZE, "Kustomization"), (_HELM, "HelmRelease")):
        name, namespace = labels.get(f"{group}/name"), labels.get(f"{group}/namespace")
        if not (name and namespace):
            continue
        occasion = "at its next upgrade, or sooner with drift detection"
        if group == _KUSTOMIZE:
            occasion = "at its next reconcile" if _is_applied_by_flux(obj) else ""
        command = ("flux", "suspend", kind.lower(), str(name), "-n", str(namespace))
        return Deployer(f"Flux {kind} {namespace}/{name}", occasion, shlex.join(command))
    return None


def _is_applied_by_flux(obj: Raw) -> bool:
    return not any(
        str(metadata.get(f"{_KUSTOMIZE}/{key}")).lower() in values
        for metadata in (labels_of(obj), annotations_of(obj))
        for key, values in _NOT_APPLIED.items()
    )


def _find_argo(obj: Raw) -> Deployer | None:
    """Return the Argo CD Application that manages an object, if any.

    Helm charts also set app.kubernetes.io/instance, so that label counts only if Argo CD is a field
    manager.
    """
    labels, ref = labels_of(obj), ref_of(obj)
    name, _, tracked = str(annotations_of(obj).get("argocd.argoproj.io/tracking-id")).partition(":")
    if tracked != f"{ref.group}/{ref.kind}:{ref.namespace}/{ref.name}":  # absent, or a copy
        name = labels.get("argocd.argoproj.io/instance", "")
    if not name and managed_fields.has_manager(obj, ARGO_CD):
        name = labels.get("app.kubernetes.io/instance", "")
    if not name:
        return None
    name = str(name).replace("_", "/")  # an Application outside Argo CD's own namespace
    command = shlex.join(("argocd", "app", "set", name, "--sync-policy", "none"))
    occasion = "at its next sync, or at once with selfHeal"
    return Deployer(f"Argo CD Application {name}", occasion, command, _APPLICATION_SET)


def _list_added_fields(old: object, new: object, owned: Raw, path: str) -> Iterator[str]:
    """Yield the changed fields that were absent, or that an earlier command may have added.

    A deployer resets only the fields that it applies. This command never adds `spec.canary`.
    """
    if not (isinstance(old, MAPPINGS) and isinstance(new, MAPPINGS)):
        return
    for key, value in new.items():
        if isinstance(value, MAPPINGS) and key in old:
            inner = get_mapping(owned, f"f:{key}")
            yield from _list_added_fields(old[key], value, inner, f"{path}.{key}")
        elif key not in old or (key != "canary" and value != old[key] and f"f:{key}" in owned):
            yield f"{path}.{key}"
