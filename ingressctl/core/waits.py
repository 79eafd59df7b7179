"""Every wait of a reconciler: how long it lasts, from when, and when to reconcile again.

A wait starts at a timestamp in a stored object, so it survives a restart. `now` is the API server's
time, which the client measures, so the clock of the controller's own node does not matter.

| Wait | From | Length |
|---|---|---|
| A route reaches the gateway | Its last write or the gateway's report | The settle time |
| A gateway's missing report counts as a failure | The route's last write | `REPORT_SETTLE_TIMES` |
| A step of a staged write is loaded | The same | `LOAD_SECONDS` |
| A replaced host or caller is no longer used | The status that says so | The settle time |
| KServe has finished acting on an edit | The last write to the service | The settle time |
| The second hop knows new pods | The Deployment's status | `WARMUP_SECONDS` |
| No gateway forwards to the second hop | The last write of a route | `LINGER_SECONDS` |
| Envoy Gateway enforces a SecurityPolicy | The creation of its first route | `DRAIN_SECONDS` |
| DNS caches drop a previous ingress class | The KIngress's Ready condition | `DNS_SECONDS` |
| DNS caches drop an alias's previous target | The alias's record of its move | `DNS_SECONDS` |
| A graph's old routers have reloaded it | The last write of its ConfigMap | `MOUNT_SECONDS` |
| A handover gives up on missing pods | The condition TrafficSettled | `HANDOVER_SECONDS` |
"""

from collections.abc import Iterable, Mapping
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.drift import managed_fields
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, workload_progress

TRUNCATION_SECONDS = 1.0
"""Kubernetes truncates timestamps to whole seconds, so an event may be this much more recent."""

LOAD_SECONDS = 1.0 + TRUNCATION_SECONDS
UNREPORTED_LOAD_SECONDS = 10.0
"""The limit if the gateway does not report on a step. A staged write may be revoking access."""
REPORT_SETTLE_TIMES = 6
WARMUP_SECONDS = 1.0 + TRUNCATION_SECONDS
LINGER_SECONDS = 60.0
DNS_SECONDS = 60.0
CONNECTION_SECONDS = 15
"""The age at which a local gateway ends a connection. With CoreDNS's 30 it fits in DNS_SECONDS."""
DRAIN_SECONDS = 75.0
"""Envoy Gateway's default drain time of 60 seconds, and a margin for loading the listener."""
MOUNT_SECONDS = 120.0
"""The kubelet refreshes a mounted ConfigMap within 90 seconds, and the reader has to notice."""
HANDOVER_SECONDS = 300.0
"""Old pods may occupy the GPUs that their successors need, so they cannot wait forever."""

POLL_SECONDS = 1.0
"""The shortest requeue delay of a wait that only a gateway's report can end."""


def is_reported_as_progress(reader: Reader) -> bool:
    """Return whether a condition that only waits is Unknown. KServe makes it False.

    Deployers and alerts take False for a failure. Offline, no time passes that could end a wait.
    """
    return reader.snapshot.is_live and reader.is_enabled(Switch.WAIT_FOR_GATEWAY)


def is_target_starting(target: Raw, reader: Reader) -> bool:
    """Return whether a caller only has to wait for an object that has no address yet."""
    status = get_mapping(target, "status")
    has_failed = conditions.get_status(status, "Ready") == "False"
    is_stopped = conditions.get_status(status, "Stopped") == "True"
    return is_reported_as_progress(reader) and not (has_failed or is_stopped)


def compute_remaining(seconds: float, since: datetime | None, now: datetime) -> float:
    """Return the seconds that are left of a wait, or 0 if it is over or never began.

    Another component's clock may be ahead, so a timestamp in the near future extends the wait. One
    that is `seconds` or more ahead is ignored, so that a wrong clock cannot cause a long wait.
    """
    if since is None:
        return 0.0
    age = (now - since).total_seconds()
    return seconds - age if abs(age) < seconds else 0.0


def wait(seconds: float, since: datetime | None, reader: Reader, now: datetime) -> float:
    """Return the seconds that are left of a wait, and reconcile again when it is over."""
    remaining = compute_remaining(seconds, since, now)
    reader.requeue_after(remaining)
    return remaining


def wait_for_dns(since: datetime | None, reader: Reader, now: datetime) -> bool:
    """Return whether caches may have a name's previous target. A simulation has no caches."""
    return reader.snapshot.is_live and bool(wait(DNS_SECONDS, since, reader, now))


def compute_settling(settle: float, since: datetime | None, now: datetime) -> float:
    """Return the seconds that are left of the settle time."""
    return compute_remaining(settle + TRUNCATION_SECONDS, since, now) if settle else 0.0


def wait_for_settling(since: datetime | None, reader: Reader, now: datetime) -> bool:
    """Return whether the settle time is still running, and reconcile again when it is over."""
    remaining = compute_settling(reader.snapshot.settle, since, now)
    reader.requeue_after(remaining)
    return bool(remaining)


def wait_for_update(workload: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether pods of an earlier template may still serve.

    They do so for a moment after the status has stopped counting them.
    """
    if workload_progress.may_serve_earlier_template(workload):
        return True
    return wait_for_settling(workload_progress.get_finish_time(workload), reader, now)


def compute_since_write(routes: Iterable[Raw], settle: float, now: datetime) -> float:
    """Return what is left of the settle time since the last write of any of these routes."""
    times = map(managed_fields.get_last_write_time, routes)
    return max((compute_settling(settle, written, now) for written in times), default=0.0)


def compute_propagation(
    routes: Iterable[Raw], providers: Mapping[str, object], settle: float, now: datetime
) -> float:
    """Return the seconds until no gateway serves an earlier version of these stored routes.

    A gateway whose status is outdated may be down, and so takes as long as its report does.
    """
    delays = [0.0]
    for route in routes:
        delays.append(compute_since_write((route,), settle, now))
        is_current = get_format(route, providers).is_status_current(route)
        if is_current:
            delays.append(compute_settling(settle, managed_fields.get_last_status_time(route), now))
        elif is_current is not None:
            delays.append(max(settle, POLL_SECONDS))
    return max(delays)


def wait_for_gateways(routes: Iterable[Raw], reader: Reader, now: datetime) -> bool:
    """Return whether a gateway may serve an earlier version of these routes, and requeue if so."""
    if not reader.snapshot.is_live:
        return False
    remaining = compute_propagation(routes, reader.providers, reader.snapshot.settle, now)
    reader.requeue_after(remaining)
    return bool(remaining)


def compute_load(route: Raw, is_status_current: bool | None, now: datetime) -> float:
    """Return the seconds until the proxies have loaded one step of a staged write."""
    written = managed_fields.get_last_write_time(route)
    limit = compute_remaining(UNREPORTED_LOAD_SECONDS, written, now)
    if written is None or not is_status_current:
        return limit
    reported = max(written, managed_fields.get_last_status_time(route) or written)
    return min(limit, compute_remaining(LOAD_SECONDS, reported, now))


def select_earliest(*delays: float | None) -> float | None:
    """Return the shortest of the requeue delays that are set."""
    return min(filter(None, delays), default=None)
