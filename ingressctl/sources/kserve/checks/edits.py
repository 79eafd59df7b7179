"""Report the harms of the edits that admission has let pass."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, get_manifest, ref_of
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve import admission
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import private_hosts

if TYPE_CHECKING:
    from ingressctl.sources.kserve.edit_rules import rules
else:
    rules = DeferredModule("ingressctl.sources.kserve.edit_rules.rules")


def check(context: KServeContext) -> Iterator[Finding]:
    """Compare each service with its version before the change."""
    previous, base = context.base.previous, context.base
    if previous is None:
        return
    old_reader, reader = (
        Reader(snapshot, context.settings, providers=context.reader.providers)
        for snapshot in (previous, base)
    )
    has_new_inputs = _list_shared_inputs(previous, context) != _list_shared_inputs(base, context)
    for service in context.services:
        old, written = previous.get(service.ref), base.get(service.ref)
        admitted = context.simulation.start.get(service.ref)
        if not (old and written and admitted):
            continue
        if has_new_inputs or get_manifest(old) != get_manifest(written):
            obj = {**_apply_defaults(admitted, reader), "status": written.get("status") or {}}
            harms = rules.find_harms(obj, _apply_defaults(old, old_reader), reader, old_reader)
            yield from (harm.finding for harm in harms)
        if service.stopped and old is not written and not private_hosts.can_restore_tags(reader):
            for name in sorted(private_hosts.list_private_placeholders(old, reader)):
                yield Finding.of(codes.PRIVATE_TAG_FORGOTTEN, ref_of(old), name=name)


def _list_shared_inputs(snapshot: Snapshot, context: KServeContext) -> list[Raw | None]:
    """Return the runtimes and the configuration, whose edits reach unchanged services."""
    config = Ref(*CONFIG_MAP, context.settings.config_namespace, configmaps.NAME)
    runtimes = (obj for kind in admission.RUNTIMES for obj in snapshot.list(kind))
    return [snapshot.get(config), *runtimes]


def _apply_defaults(obj: Raw, reader: Reader) -> Raw:
    """Add the defaults, which a file lacks, and so does a cluster without the webhook."""
    admitted = admission.admit(obj, old=None, snapshot=reader.snapshot, settings=reader.settings)
    return admitted.stored if admitted else obj
