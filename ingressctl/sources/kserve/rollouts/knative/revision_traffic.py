"""Build traffic targets that name their revisions, and read back what Knative serves.

Knative *freezes* a Route while any of its targets is not ready: it keeps serving the last split.
It also scales a revision to zero once no Route names it. So a canary that cannot serve leaves the
Route at once, and returns at 0% only after its traffic has gone.

A `route` here is a Route, or a Knative Service whose traffic ingressctl writes.
"""

from collections import Counter
from collections.abc import Collection, Iterable

from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.route_pins import Target
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_traffic import LATEST
from ingressctl.sources.kserve.rollouts.knative import frozen_routes, revision_state
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision


def split(stable: str, canary: str, percent: int, tags: Collection[str]) -> list[Target]:
    """Return the targets of a split. Without a canary, the stable revision has every tag."""
    others = [tag for tag in tags if tag != LATEST]
    latest = [tag for tag in tags if tag == LATEST]
    if canary in ("", stable):
        return route_pins.build_targets(stable, FULL_PERCENT, (*others, *latest))
    return [
        *route_pins.build_targets(canary, percent, latest),
        *route_pins.build_targets(stable, FULL_PERCENT - percent, others),
    ]


def add_standby(
    route: Raw, targets: list[Target], stable: Revision, starting: Iterable[Revision]
) -> list[Target]:
    """Add starting revisions at 0%, so that they get their pods.

    An unready revision freezes the Route, so they are added only once the Route serves `targets`.
    """
    shares = _sum_shares(targets)
    names = sorted({revision.name for revision in starting if revision.name} - shares.keys())
    extended = [*(item for name in names for item in route_pins.build_targets(name, 0)), *targets]
    served = _sum_shares(route_pins.list_targets(route, "status"))
    has_no_other = served == shares and served.keys() <= {*shares, *names}
    is_standing_by = has_no_other and route_pins.list_targets(route) == extended
    # Without the stable revision, the Route is frozen anyway.
    is_harmless = is_standing_by or is_routed(route, targets) or not stable.is_routable
    return extended if is_harmless else targets


def is_routed(route: Raw, targets: list[Target]) -> bool:
    """Return whether the gateways serve exactly these targets."""
    served = _sum_shares(route_pins.list_targets(route, "status"))
    return (
        is_settled(route)
        and route_pins.list_targets(route) == targets
        and served == _sum_shares(targets)
    )


def add_share(scope: ServiceScope, state: RolloutState, route: Raw, model: str) -> RolloutState:
    """Add the share that Knative reports for the canary, and for other revisions of its `model`."""
    targets = route_pins.list_targets(route, "status")
    share = sum(
        percent
        for name, percent in _sum_shares(targets).items()
        if name == state.names["canary"]
        or (model and revision_state.read(scope, name).model == model)
    )
    return replace(state, share=share, is_share_final=is_final(scope, route))


def is_final(scope: ServiceScope, route: Raw) -> bool:
    """Return whether a Route's traffic is settled, and its KIngress is Ready too.

    `is_settled` is not enough, because a Route may have frozen while its KIngress was still being
    loaded.
    """
    ingress = frozen_routes.read_ingress(scope, route)
    return is_settled(route) and (not ingress or ingresses.is_ready(ingress))


def is_settled(route: Raw) -> bool:
    """Return whether the gateways serve the split in the status, and no earlier one."""
    is_ready = frozen_routes.get_condition(route).get("status") == "True" and is_observed(route)
    return is_ready or frozen_routes.is_frozen(route)


def describe_wait(route: Raw, revision: str, percent: int) -> Wait:
    """Return the wait for a split, with Knative's reason if it refuses the split."""
    condition = frozen_routes.get_condition(route)
    cause = f": {condition.get('message')}" if condition.get("status") == "False" else ""
    return Wait(Reason.KNATIVE, f"Knative to route {percent}% to {revision}{cause}")


def _sum_shares(targets: Iterable[Raw]) -> Counter[str]:
    """Return the percentage of each revision.

    Two results are equal if they differ only in revisions at 0%.
    """
    shares: Counter[str] = Counter()
    for target in targets:
        shares[target.get("revisionName") or ""] += target.get("percent") or 0
    return shares
