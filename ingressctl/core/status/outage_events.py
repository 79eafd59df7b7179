"""Report the start and the end of the outage that `maxSurge: 0` allows."""

from collections.abc import Iterator

from ingressctl.api.kserve.rollout_sizes import Size
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.core.results.outcome import Event

_TOPIC = "RolloutOutage"


def build(old: Progress | None, new: Progress | None) -> Iterator[Event]:
    """Yield the Event for a change of the stored progress, if there is one."""
    before, after = _get_outage(old), _get_outage(new)
    if new and after and not before:
        state = after.describe_outage()
        text = f"the service is {state} while a model loads, as maxSurge: 0 allows"
        yield Event("Warning", "RolloutOutageStarted", f"Canary {new.canary}: {text}", _TOPIC)
    elif old and before and not after:
        text = f"the service is no longer {before.describe_outage()}"
        yield Event("Normal", "RolloutOutageEnded", f"Canary {old.canary}: {text}", _TOPIC)


def _get_outage(progress: Progress | None) -> Size | None:
    return progress.size if progress and progress.size and progress.size.outage_since else None
