"""Read from a namespace's ResourceQuotas how many more pods they admit.

Sidecars, init containers and a LimitRange's defaults are not counted, so there may be less room.
"""

from collections.abc import Iterator
from decimal import Decimal
from typing import NamedTuple

from ingressctl.api.formats import quantities
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import RESOURCE_QUOTA
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope


class Room(NamedTuple):
    """The pods that still fit into one limit, and that limit as a message names it."""

    pods: int
    limit: str


def find_room(scope: ServiceScope, pod: Raw) -> Room | None:
    """Return the tightest limit for pods of this spec, or None if none applies."""
    return min(_iter_rooms(scope, pod), default=None)


def _iter_rooms(scope: ServiceScope, pod: Raw) -> Iterator[Room]:
    for quota in scope.reader.list(RESOURCE_QUOTA, scope.service.namespace):
        status = get_mapping(quota, "status")
        for key, hard in get_mapping(status, "hard").items():
            used = get_mapping(status, "used").get(key)
            if demand := _sum_demand(pod, key):
                pods = max(int((_parse(hard) - _parse(used)) // demand), 0)
                yield Room(pods, f"ResourceQuota {ref_of(quota).name} ({key}: {used} of {hard})")


def _sum_demand(pod: Raw, key: str) -> Decimal:
    if key in ("pods", "count/pods"):
        return Decimal(1)
    total = Decimal(0)
    for container in list_items(pod, "containers"):
        limits = get_mapping(container, "resources", "limits")
        requests = {**limits, **get_mapping(container, "resources", "requests")}
        amounts = limits if key.startswith("limits.") else requests
        total += _parse(amounts.get(key.removeprefix("limits.").removeprefix("requests.")))
    return total


def _parse(amount: object) -> Decimal:
    return quantities.parse_quantity(amount) or Decimal(0)
