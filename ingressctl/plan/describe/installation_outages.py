"""Find the outages of ingressctl's own pods, during which a stored status proves nothing."""

from collections.abc import Iterator

from ingressctl.api.records import Record
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.permissions import OBJECTS, ROLLOUTS, WRITES
from ingressctl.plan.installation import controllers


class Outage(Record):
    """A description of the unavailable components. `text` is empty if all are available."""

    text: str
    can_fail_requests: bool = True


def find(namespace: str, snapshot: Snapshot, *, uses_gateway: bool) -> Outage:
    """Describe the outage that affects the services of a namespace."""
    found = list(_list_outages(namespace, snapshot, uses_gateway=uses_gateway))
    text = "; ".join(outage.text for outage in found)
    return Outage(text, any(outage.can_fail_requests for outage in found))


def _list_outages(namespace: str, snapshot: Snapshot, *, uses_gateway: bool) -> Iterator[Outage]:
    for controller in controllers.find(snapshot):
        is_watching = not controller.namespaces or namespace in controller.namespaces
        if not is_watching or WRITES not in controller.features:
            continue
        labels = controllers.build_labels("gateway")
        for gateway in snapshot.list(DEPLOYMENT, controller.ref.namespace, labels):
            if uses_gateway and controllers.is_down(gateway):
                yield Outage(f"the gateway ({ref_of(gateway)}) has no ready pod, so requests fail")
        if not controllers.is_down(snapshot.get(controller.ref) or {}):
            continue
        problem = f"the controller ({controller.ref}) has no ready pod"
        if ROLLOUTS in controller.features and OBJECTS not in controller.features:
            frozen = " and no alias follows its canaries" if controller.providers else ""
            yield Outage(f"{problem}, so no rollout plan runs{frozen}", can_fail_requests=False)
        else:
            effect = "no edit reaches the routes"
            if uses_gateway:
                effect = "the gateway does not learn of new pods"
            yield Outage(f"{problem}, so the status is not updated and {effect}")
