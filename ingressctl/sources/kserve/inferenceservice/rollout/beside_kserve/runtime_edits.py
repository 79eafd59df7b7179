"""Warn of a runtime's edit that reaches a canary which has traffic.

KServe gives the step's share to whichever revision is the latest. The controller takes it away as
soon as it sees the edit, but no webhook of the service can do so beforehand.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.rollout import model_identity
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import scopes


def review(runtime: Raw, reader: Reader) -> Iterator[Finding]:
    """Yield a warning for each such service. `reader` has the runtime as it was before."""
    edited = reader.over((runtime,))
    for obj in reader.list(inferenceservices.KIND, ref_of(runtime).namespace or None):
        percent = rollout_holds.get_percent(obj, "predictor")
        if not percent or rollouts.PLAN_ANNOTATION not in annotations_of(obj):
            continue
        before = scopes.build(obj, reader)
        if before is None or scopes.find_component(before) != "predictor":
            continue
        after = replace(before, reader=edited)
        old, new = (model_identity.identify_component(s, "predictor") for s in (before, after))
        if old != new:
            ref = ref_of(obj)
            yield Finding.of(
                codes.RUNTIME_EDIT_REACHES_CANARY,
                ref_of(runtime),
                ref,
                service=f"{ref.namespace}/{ref.name}",
                percent=percent,
            )
