"""Save an edited service to its file or to the cluster."""

import asyncio
import contextlib
import errno
import os
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core import finding_facts
from ingressctl.plan.manifests import last_applied, yaml_editor
from ingressctl.reconcile.resources import kind_names

FIELD_MANAGER = "ingressctl-canary"


def save_to_file(
    ref: Ref, transform: Callable[[Raw], Raw], context: CommandContext, printer: Printer
) -> None:
    """Edit the object in the file that defines it. Raises CommandError."""
    name = _find_file(ref, context)

    def transform_target(obj: Raw) -> Raw:
        found = ref_of(obj)
        # The items of a typed List have no kind.
        is_kind = found.group_kind == ref.group_kind or not found.kind
        is_named = (found.namespace or context.namespace, found.name) == ref[2:]
        return transform(obj) if is_kind and is_named else obj

    before = context.texts[name]
    try:
        edited = yaml_editor.edit_objects(before, transform_target)
        _replace_file(Path(name), before, edited.data)
    except yaml_editor.YamlEditError as error:
        remedy = "make the change that --dry-run shows in an editor"
        raise CommandError.of(f"was not changed: {error}", remedy, name) from None
    except OSError as error:
        remedy = "check that the file and its directory are writable"
        raise CommandError.of(f"cannot be written: {error.strerror}", remedy, name) from None
    for comment in edited.dropped_comments:
        printer.warn(f"notice: {name}: removed a comment together with its value: {comment}")


def _find_file(ref: Ref, context: CommandContext) -> str:
    origin = context.overlay.origins.get(ref)
    if origin is None or not Path(origin.file).is_file():
        raise CommandError.of(
            f"{ref} does not come from a file that can be edited",
            "pass its manifest with -f FILE, or use --dry-run",
        )
    for duplicate in context.overlay.duplicates:
        if ref in duplicate.refs:
            cause = f"{ref} is also defined at {finding_facts.EARLIER_DEFINITION.read(duplicate)}"
            raise CommandError.of(cause, "pass only one definition", str(origin))
    return origin.file


def _replace_file(path: Path, before: bytes, after: bytes) -> None:
    """Replace a file or a symlink's target atomically, keeping its mode and owner."""
    target = path.resolve()
    if not os.access(target, os.W_OK):  # a rename would ignore the file's own permissions
        raise OSError(errno.EACCES, os.strerror(errno.EACCES))
    descriptor, temporary = tempfile.mkstemp(prefix=".ingressctl-", dir=target.parent)
    try:
        with os.fdopen(descriptor, "wb") as stream:
            stream.write(after)
            stream.flush()
            os.fsync(descriptor)
        if hasattr(os, "chown"):
            with contextlib.suppress(PermissionError):
                os.chown(temporary, target.stat().st_uid, target.stat().st_gid)
        shutil.copymode(target, temporary)
        if target.read_bytes() != before:
            raise CommandError.of("changed after it was read", "run the command again", str(path))
        os.replace(temporary, target)
    finally:
        Path(temporary).unlink(missing_ok=True)


def save_to_cluster(
    ref: Ref,
    transform: Callable[[Raw], Raw],
    base: options.BaselineFlags,
    *,
    is_status: bool = False,
) -> Raw:
    """Apply `transform` to the stored object and return the result. Raises CommandError."""
    from ingressctl.cluster.client import api_errors, connection, object_patch, rest

    resource = kind_names.BY_IDENTITY[ref.group_kind]
    subresource = "/status" if is_status else ""
    path = f"{resource.path(resource.versions[0], ref.namespace)}/{ref.name}{subresource}"
    selection = cluster_reader.to_kubeconfig_selection(base)
    seconds = cluster_reader.parse_duration(base.request_timeout) or 30.0

    def transform_live(live: Raw) -> Raw:
        return transform(live) if is_status else last_applied.record_edit(live, transform(live))

    async def save() -> Raw:
        async with rest.RestClient(selection, seconds=seconds) as client:
            return await object_patch.patch(client, path, transform_live, manager=FIELD_MANAGER)

    try:
        return asyncio.run(save())
    except api_errors.ApiStatusError as error:
        remedy = "fix the cause and run the command again"
        if error.status == api_errors.FORBIDDEN:
            denied = f"{resource.plural}{subresource}"
            remedy = f"check that you may get and patch {denied} in {ref.namespace}"
            if is_status:
                remedy += "; or revert the model, or accept it with skip: REASON in the plan"
        raise CommandError.of(f"cannot update {ref}: {error.message}", remedy) from None
    except (rest.TransportError, connection.ClusterAccessError) as error:
        remedy = (
            f"check the network, then see ingressctl canary {ref.name} status -n {ref.namespace}"
        )
        raise CommandError.of(f"cannot update {ref}: {error}", remedy) from None
