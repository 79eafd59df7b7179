"""Point the aliases at their predictors before an uninstall deletes the cluster-local gateway.

The controller makes that move, because only it can do so without a lost request. An annotation on
each alias asks for it, and is removed once the controller is gone.
"""

import asyncio
import json
import time
from collections.abc import Collection
from typing import Literal

from ingressctl.api import backups
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.selectors import Selector
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX, APP_PREFIX
from ingressctl.api.records import Record
from ingressctl.api.refs import (
    Owner,
    Raw,
    Ref,
    annotations_of,
    controller_of,
    is_alias,
    labels_of,
    ref_of,
)
from ingressctl.cluster.client.api_errors import FORBIDDEN, ApiStatusError
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.rollouts.release_hook import Release
from ingressctl.cluster.rollouts.release_requests import list_objects, merge
from ingressctl.core.kinds import SERVICE
from ingressctl.core.route_format import parse_service
from ingressctl.core.routing.alias_service import MOVED_AT, RELEASED, is_own

POLL_SECONDS = 5.0
TIMEOUT_SECONDS = 270.0
"""Enough for DNS caches and for the callers' new pods, and less than Helm's timeout."""
_UNMOVED = (
    "its callers may still use the gateway; check that the controller is running and logs no "
    "denied list, and that the service is not paused"
)
_ORPHANED = (
    "a restore has dropped its owner and its field managers, so the controller cannot move it; "
    "give it back to its service with: kubectl patch service {name} -n {namespace} -p '{patch}'"
)


class _Alias(Record):
    obj: Raw
    owner: Owner
    state: Literal["Moved", "Unmoved", "Orphaned"]
    """Whether its callers have left the gateway. The controller does not move an orphan."""


async def release_all(
    client: RestClient, namespaces: Collection[str], selector: Selector
) -> list[Release]:
    """Have the controller move each alias, and wait. Raises ApiStatusError or TransportError."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        aliases = await _list_aliases(client, namespaces, selector)
        # The uninstall must fail then, so the other aliases keep their split.
        if orphans := [alias for alias in aliases if alias.state == "Orphaned"]:
            return list(map(_to_release, orphans))
        for alias in aliases:
            await _mark(client, alias, "true")
        if all(alias.state == "Moved" for alias in aliases) or time.monotonic() >= deadline:
            return list(map(_to_release, aliases))
        await asyncio.sleep(POLL_SECONDS)


async def unmark_all(
    client: RestClient, namespaces: Collection[str], selector: Selector
) -> list[Release]:
    """Let a later installation use the aliases again, and return those for which that failed.

    Raises ApiStatusError or TransportError.
    """
    try:
        aliases = await _list_aliases(client, namespaces, selector)
    except ApiStatusError as error:
        if error.status != FORBIDDEN:
            raise
        return []  # a release without aliases may not list Services
    failures = []
    for alias in aliases:
        try:
            await _mark(client, alias, None)
        except ApiStatusError as error:
            problem = f"it splits no calls while it has the annotation {RELEASED}: {error.message}"
            failures.append(Release(ref_of(alias.obj), problem, True))
    return failures


def _to_release(alias: _Alias) -> Release:
    ref = ref_of(alias.obj)
    if alias.state != "Orphaned":
        return Release(ref) if alias.state == "Moved" else Release(ref, _UNMOVED, True)
    patch = json.dumps({"metadata": {"ownerReferences": [alias.owner.reference()]}})
    return Release(ref, _ORPHANED.format(name=ref.name, namespace=ref.namespace, patch=patch), True)


async def _list_aliases(
    client: RestClient, namespaces: Collection[str], selector: Selector
) -> list[_Alias]:
    stored = {ref_of(obj): obj for obj in await list_objects(client, SERVICE, namespaces)}
    owners = await list_objects(client, inferenceservices.KIND, namespaces)
    selected = (obj for obj in owners if selector.selects(labels_of(obj)))
    aliases = []
    for service in filter(None, map(inferenceservices.parse_lenient, selected)):
        alias = stored.get(Ref(*SERVICE, service.namespace, f"{service.name}{ALIAS_SUFFIX}"))
        if alias is None or not is_alias(alias):
            continue
        # For headless pods, the target is a further Service with the predictor's selector.
        target = parse_service(get_text(alias, "spec", "externalName"), "")
        app = get_text(stored.get(target), "spec", "selector", "app").removeprefix(APP_PREFIX)
        has_arrived = service.object_name("predictor") in (target.name, app)
        if is_own(alias, service.owner):
            has_moved = has_arrived and MOVED_AT not in annotations_of(alias)
            aliases.append(_Alias(alias, service.owner, "Moved" if has_moved else "Unmoved"))
        elif backups.get_restore_name(alias) and not (controller_of(alias) or has_arrived):
            aliases.append(_Alias(alias, service.owner, "Orphaned"))
    return aliases


async def _mark(client: RestClient, alias: _Alias, value: str | None) -> None:
    if annotations_of(alias.obj).get(RELEASED) != value:
        await merge(client, alias.obj, {"metadata": {"annotations": {RELEASED: value}}})
