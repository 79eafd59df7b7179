"""Report of a Knative Service's traffic only what its gateways serve.

Knative lists a tag or a share as soon as it is in the spec, and is not Ready until it is served.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw
from ingressctl.core.status import conditions

Status = Mapping[str, Any]


def select_served(
    previous: Status, stored: Raw, desired: Raw, *, stays_ready: bool = False
) -> list[Raw]:
    """Return the traffic of a stored Knative Service without the tags that must not be used.

    A tag is published once its host answers, and withdrawn before that host is deleted. `previous`
    is the component's last status. If the component `stays_ready` while its traffic moves, it keeps
    its last shares, because Ready says that the gateways serve them.
    """
    status = get_mapping(stored, "status")
    usable = _list_tags(desired["spec"]) & _list_tags(stored.get("spec"))
    is_routed = conditions.get_status(status, "RoutesReady") in ("True", "")
    if not is_routed or is_outdated(stored):
        usable &= _list_tags(previous)
    served: list[Raw] = []
    for target in list_items(previous if stays_ready else status, "traffic"):
        if target.get("tag") in (None, *usable):
            served.append(dict(target))
        elif target.get("percent") or not served:
            # Keep the target without its tag. At 0%, any but the first exists only for its tag.
            served.append(omit_keys(target, "tag", "url"))
    return served


def is_only_reweighted(previous: Status, stored: Raw, desired: Raw) -> bool:
    """Return whether a Knative Service is unready only while traffic moves between its revisions.

    All its hosts keep answering meanwhile.
    """
    status = get_mapping(stored, "status")
    return (
        conditions.get_status(status, "Ready") == "Unknown"
        and conditions.get_status(status, "ConfigurationsReady") == "True"
        and status.get("latestCreatedRevisionName") == previous.get("latestReadyRevision")
        and status.get("url") == previous.get("url")
        and _list_tags(desired["spec"]) <= _list_tags(previous)
    )


def _list_tags(parent: object) -> set[str]:
    return {target["tag"] for target in list_items(parent, "traffic") if target.get("tag")}
