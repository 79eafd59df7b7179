"""Recognize Knative Serving's own controller and autoscalers by the Leases that they hold."""

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

_RECONCILER_PACKAGE = ".knative.dev.serving.pkg.reconciler."
"""A reconciler's Lease is named after its Go type. Those of the network adapters differ."""
_AUTOSCALER_PREFIX = "autoscaler-bucket-"


def find_conflict(leases: Iterable[Raw], now: datetime) -> Finding | None:
    """Return a finding if a process of Knative Serving holds one of these Leases."""
    held = list(_select_held(leases, now))
    if not held:
        return None
    ref = min(map(ref_of, held))
    pods = sorted({str(lease["spec"]["holderIdentity"]).partition("_")[0] for lease in held})
    return Finding.of(
        codes.KNATIVE_SERVING_IS_RUNNING, ref, pods=", ".join(pods), namespace=ref.namespace
    )


def _select_held(leases: Iterable[Raw], now: datetime) -> Iterator[Raw]:
    for lease in leases:
        name, spec = ref_of(lease).name, lease.get("spec") or {}
        is_serving = _RECONCILER_PACKAGE in name or name.startswith(_AUTOSCALER_PREFIX)
        if is_serving and spec.get("holderIdentity") and spec.get("renewTime"):
            duration = timedelta(seconds=spec.get("leaseDurationSeconds") or 0)
            if now < datetime.fromisoformat(spec["renewTime"]) + duration:
                yield lease
