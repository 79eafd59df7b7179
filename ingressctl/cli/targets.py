"""Resolve KIND and KIND/NAME arguments to objects in a snapshot."""

import difflib
from collections.abc import Iterable

from ingressctl.api.refs import Raw, Ref, display_kind, ref_of
from ingressctl.cli import command_state, diagnostics, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import Resource
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.reconcile.resources import kind_names

SERVICE_KINDS = ("isvc", "ksvc")
"""The kinds in which a name without a kind is looked up, in this order."""


class NotFoundError(CommandError):
    """No object has the name. `has_candidates` means that the snapshot has others of its kind."""

    def __init__(self, cause: CommandError, *, has_candidates: bool) -> None:
        super().__init__(cause.problems)
        self.has_candidates = has_candidates


def split(text: str) -> tuple[tuple[Resource, ...], str]:
    """Parse KIND/NAME, or a service's NAME, into resources and a name. Raises CommandError."""
    if text and "/" not in text and not kind_names.resolve(text):
        return tuple(resource for kind in SERVICE_KINDS for resource in resolve_kind(kind)), text
    word, slash, name = text.partition("/")
    if not slash or not name or "/" in name:
        raise CommandError.of(
            f"{text!r} does not name an object", "use KIND/NAME such as inferenceservice/iris"
        )
    return resolve_kind(word), name


def resolve_kind(word: str) -> tuple[Resource, ...]:
    """Return the resources that a name refers to. Raises CommandError."""
    found = kind_names.resolve(word)
    if found:
        return found
    words = sorted({*kind_names.list_plurals(), *kind_names.SHORT_NAMES})
    similar = difflib.get_close_matches(word.lower(), words, n=2, cutoff=0.7)
    remedy = f"did you mean {' or '.join(similar)}? " if similar else ""
    raise CommandError.of(
        f"unknown kind {word!r}", f"{remedy}choose one such as inferenceservices or vs"
    )


def resembles_kind(word: str) -> bool:
    """Return whether a word names a kind, apart from a typing error at most."""
    similar = difflib.get_close_matches(word.lower(), kind_names.list_plurals(), cutoff=0.88)
    return bool(kind_names.resolve(word) or similar)


def reconcile_and_find(
    target: str,
    context: CommandContext,
    namespace: str,
    printer: Printer,
    exit_flags: options.ExitFlags,
) -> tuple[Raw, EffectiveState]:
    """Reconcile the inputs, and return the target object and the resulting state.

    Raises CommandError, after printing the failures that may explain why the object is missing.
    """
    state = command_state.predict(context)
    try:
        return find_object(target, context, state.snapshot, namespace=namespace), state
    except CommandError:
        diagnostics.report_failures(state, context, printer, exit_flags)
        raise


def find_object(text: str, context: CommandContext, snapshot: Snapshot, *, namespace: str) -> Raw:
    """Return the object named by KIND/NAME, or the service named NAME. Raises CommandError.

    Without `namespace`, a name in the manifests means that object, in whichever namespace it is.
    Offline, so does any other unique name.
    """
    if "/" in text:
        return _find_in_kind(text, context, snapshot, namespace)
    errors = []
    for kind in SERVICE_KINDS:
        try:
            return _find_in_kind(f"{kind}/{text}", context, snapshot, namespace)
        except NotFoundError as error:
            errors.append(error)
    raise next((error for error in errors if error.has_candidates), errors[0])


def _find_in_kind(text: str, context: CommandContext, snapshot: Snapshot, namespace: str) -> Raw:
    kinds, name = split(text)
    lookup_namespace = namespace or _infer_namespace(kinds, name, context)
    refs = (
        Ref(*kind.identity, lookup_namespace if kind.namespaced else "", name) for kind in kinds
    )
    found = list(filter(None, map(snapshot.get, refs)))
    if not found and not namespace and not context.on_cluster:
        found = [
            obj
            for kind in kinds
            for obj in snapshot.list(kind.identity)
            if ref_of(obj).name == name
        ]
    if len(found) > 1:
        raise _build_ambiguous_error(text, found)
    if not found:
        error = _build_not_found_error(kinds, name, lookup_namespace, context, snapshot)
        raise NotFoundError(
            error, has_candidates=any(snapshot.has_any(kind.identity) for kind in kinds)
        )
    return found[0]


def _infer_namespace(kinds: Iterable[Resource], name: str, context: CommandContext) -> str:
    """Return the only namespace in which the manifests have this object, or else the default."""
    identities = {kind.identity for kind in kinds}
    namespaces = {
        item.ref.namespace
        for item in context.overlay.inputs
        if item.ref.group_kind in identities and item.ref.name == name
    }
    return namespaces.pop() if len(namespaces) == 1 else context.namespace


def _build_ambiguous_error(text: str, found: Iterable[Raw]) -> CommandError:
    refs = [ref_of(obj) for obj in found]
    if len({ref.namespace for ref in refs}) > 1:
        namespaces = ", ".join(ref.namespace for ref in refs)
        return CommandError.of(
            f"{text} is in several namespaces: {namespaces}", "choose one with -n"
        )
    words = map(kind_names.format_name, refs)
    return CommandError.of(f"{text} matches more than one object", f"use {' or '.join(words)}")


def build_forbidden_error(
    kinds: Iterable[Resource], display_name: str, lookup_namespace: str, context: CommandContext
) -> CommandError | None:
    """Return an error if one of the kinds may not be listed, so the object may exist."""
    forbidden = next((kind for kind in kinds if kind.identity in context.forbidden), None)
    if forbidden is None:
        return None
    plural = kind_names.format_plural(forbidden)
    where = f"namespace {lookup_namespace}" if lookup_namespace else "all namespaces"
    return CommandError.of(
        f"cannot look up {display_name}: no permission to list {plural}",
        f"request list permission on {plural} in {where}",
    )


def _build_not_found_error(
    kinds: tuple[Resource, ...],
    name: str,
    lookup_namespace: str,
    context: CommandContext,
    snapshot: Snapshot,
) -> CommandError:
    """Explain a missing object: RBAC, a missing CRD, the wrong namespace or a typo."""
    first = kinds[0]
    where = f"{lookup_namespace}/{name}" if first.namespaced else name
    display_name = f"{display_kind(first.group, first.kind)} {where}"
    plural = kind_names.format_plural(first)
    if error := build_forbidden_error(kinds, display_name, lookup_namespace, context):
        return error
    if all(kind.identity in context.settings.absent for kind in kinds):
        return CommandError.of(
            f"{display_name} not found: the cluster does not serve {plural}", "install its CRD"
        )
    identities = {kind.identity for kind in kinds}
    input_refs = (item.ref for item in context.overlay.inputs if item.ref.group_kind in identities)
    rejected = [ref for ref in input_refs if ref.name == name and snapshot.get(ref) is None]
    if rejected:
        return CommandError.of(f"{rejected[0]} was rejected", "fix the errors reported above")
    others = [ref_of(obj) for kind in kinds for obj in snapshot.list(kind.identity)]
    elsewhere = sorted({ref.namespace for ref in others if ref.name == name})
    if elsewhere:
        return CommandError.of(
            f"{display_name} not found", f"choose -n {' or -n '.join(elsewhere)}"
        )
    names = [
        ref.name
        for ref in others
        if ref.namespace in ("", lookup_namespace) or not context.on_cluster
    ]
    similar = difflib.get_close_matches(name, names, n=2)
    remedy = f"did you mean {' or '.join(similar)}?" if similar else f"see ingressctl get {plural}"
    if names and not similar and not context.on_cluster:
        known = sorted(set(names))
        remedy = f"the input has: {', '.join(known[:10])}{', ...' if known[10:] else ''}"
    return CommandError.of(f"{display_name} not found", remedy)
