"""Change a route object in several writes, where its gateway would fail requests after one."""

from collections.abc import Iterable
from datetime import datetime

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, owner_of, ref_of
from ingressctl.core import waits
from ingressctl.core.control_annotations import is_external, is_paused
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Patch
from ingressctl.core.routing.stages import Stage, Step
from ingressctl.core.snapshot import Reader


def select_stages(
    owner: Raw,
    output: ProviderOutput,
    reader: Reader,
    now: datetime,
    withdrawals: Iterable[Patch] = (),
) -> tuple[ProviderOutput, bool]:
    """Return the next version of each object, and whether any needs another write after it.

    A simulation gets the final versions. So does a paused object, which is written only to close
    it. A tool that manages the weights addresses the rules by position, so those are left alone.
    The `withdrawals` are written first, so no stage may bring back what they remove.
    """
    if not output.objects or is_external(owner):
        return output, False
    is_live = reader.snapshot.is_live and not is_paused(owner)
    patches = {patch.ref: patch.body for patch in withdrawals}

    def select(desired: Raw) -> Stage:
        stored = reader.get(ref_of(desired))
        if stored is None or not owner_of(owner).controls(stored):
            return Stage(desired)
        if patch := patches.get(ref_of(desired)):
            stored = apply_merge_patch(stored, patch)
        route_format = get_format(desired, reader.providers)
        time = now if is_live and not is_paused(stored) else None
        stage = route_format.stage(desired, stored, reader, time)
        if stage.step is not Step.RELEASE:
            remaining = waits.compute_load(stored, route_format.is_status_current(stored), now)
            reader.requeue_after(remaining or waits.LOAD_SECONDS)
        return stage

    stages = [select(obj) for obj in output.objects]
    has_more = any(stage.step is not Step.RELEASE for stage in stages)
    return replace(output, objects=tuple(stage.obj for stage in stages)), has_more
