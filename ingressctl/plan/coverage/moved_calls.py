"""Find the edits that send a caller to a host which nothing is known to provide.

A Service may be defined elsewhere, so only the move from a host that answers raises doubt.
"""

from collections.abc import Callable, Iterator

from ingressctl.api import calls
from ingressctl.api.calls import Call
from ingressctl.api.refs import Raw
from ingressctl.core.calls import backends, targets
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.plan.coverage.gaps import Cause, Gap
from ingressctl.plan.coverage.objects import ObjectChange

UNKNOWN_HOST = Cause(
    "it sends a model's requests to {details}, which nothing in the input provides",
    "check the host's name and namespace; if it is defined elsewhere, accept the change",
)

_CALLER_KINDS = (INFERENCE_SERVICE, INFERENCE_GRAPH)


def iter_gaps(
    change: ObjectChange, before: Reader, after: Reader, is_routed: Callable[[str], bool]
) -> Iterator[Gap]:
    """Yield the gap of one caller. `is_routed` tells whether a gateway serves a public host."""
    if change.ref.group_kind not in _CALLER_KINDS or change.after in (None, change.before):
        return

    def is_known(call: Call, reader: Reader) -> bool:
        is_public = not (call.target and targets.is_in_cluster(call.host, call.target, reader))
        return targets.is_provided(call, reader) or (is_public and is_routed(call.host))

    old, new = (calls.list_calls(obj) if obj else () for obj in (change.before, change.after))
    kept = set(map(_identify, new))
    left = {call.kind for call in old if _identify(call) not in kept and is_known(call, before)}
    if change.before:  # a new component takes over the requests that the predictor answered
        left |= {call.kind for call in new if call.is_component} - {call.kind for call in old}
    hosts = [
        call.host
        for call in new
        if (call.kind in left or (not change.before and _names_own_service(call, change.after)))
        and "$" not in call.host  # a variable's value is unknown
        and not is_known(call, after)
        and not _is_in_use(call, before)
    ]
    if hosts:
        yield Gap(change.ref, UNKNOWN_HOST, (change.origin,) if change.origin else (), tuple(hosts))


def _identify(call: Call) -> tuple[str, object]:
    return call.kind, call.target or call.host


def _names_own_service(call: Call, obj: Raw | None) -> bool:
    """Return whether a component's host starts like its own, as one copied from elsewhere does."""
    name = call.target.name if call.is_component and call.target else ""
    return bool(obj and name and backends.identify_own(obj, name))


def _is_in_use(call: Call, before: Reader) -> bool:
    """Return whether any caller already had this target."""
    objects = (obj for kind in _CALLER_KINDS for obj in before.snapshot.list(kind))
    used = (other.target or other.host for obj in objects for other in calls.list_calls(obj))
    return (call.target or call.host) in used
