"""Create objects concurrently, and list all objects of a kind."""

import asyncio
from collections.abc import Iterable
from typing import Any
from urllib.parse import urlencode

from e2e.pods import api
from ingressctl.api.refs import Kind, Raw, ref_of
from ingressctl.reconcile.resources import kinds

MAX_CONCURRENCY = 32
PAGE_SIZE = 200
"""On a busy machine, one request for thousands of routes exceeds the client's timeout."""
TRIES = 5
EXISTS = 409

_PLURALS = {("networking.istio.io", "WorkloadEntry"): "workloadentries"}
_CLUSTER = frozenset({("", "Namespace")})


def get_list_path(obj: Raw) -> str:
    """Return the URL path at which an object is created."""
    ref, version = ref_of(obj), str(obj["apiVersion"])
    known = kinds.BY_IDENTITY.get((ref.group, ref.kind))
    plural = known.plural if known else _PLURALS[ref.group, ref.kind]
    root = f"/apis/{version}" if ref.group else f"/api/{version}"
    scope = "" if (ref.group, ref.kind) in _CLUSTER else f"/namespaces/{ref.namespace}"
    return f"{root}{scope}/{plural}"


async def store(client: api.Client, objects: Iterable[Raw]) -> list[Raw]:
    """Create objects with their statuses and return them, skipping those that exist."""
    limit = asyncio.Semaphore(MAX_CONCURRENCY)

    async def store_one(obj: Raw) -> Raw | None:
        async with limit:
            return await _store(client, dict(obj))

    created = await asyncio.gather(*map(store_one, objects))
    return [obj for obj in created if obj is not None]


async def _store(client: api.Client, obj: dict[str, Any]) -> Raw | None:
    status = obj.pop("status", None)
    obj["metadata"] = {
        key: value
        for key, value in obj["metadata"].items()
        if key not in ("uid", "creationTimestamp")
    }
    url_path = get_list_path(obj)
    try:
        created = await _send_with_retry(client.create, url_path, obj)
    except api.ApiError as error:
        if error.status == EXISTS:
            return None
        raise
    if status is None:
        return created
    return await _send_with_retry(
        client.merge, f"{url_path}/{created['metadata']['name']}/status", {"status": status}
    )


async def _send_with_retry(request: Any, url_path: str, body: dict[str, Any]) -> Raw:
    """Send a request, retrying while the API server is overloaded."""
    for remaining in range(TRIES - 1, -1, -1):
        try:
            return dict(await request(url_path, body))
        except (TimeoutError, api.ApiError) as error:
            transient = isinstance(error, TimeoutError) or error.status in (429, 500, 503)
            if not (transient and remaining):
                raise
            await asyncio.sleep(0.5)
    raise AssertionError


async def list_objects(client: api.Client, kind: Kind) -> list[Raw]:
    """Return all objects of a kind, with apiVersion and kind filled in."""
    resource = kinds.BY_IDENTITY[kind]
    version = f"{resource.group}/{resource.versions[0]}" if resource.group else resource.versions[0]
    root = "/apis" if resource.group else "/api"
    type_meta = {"apiVersion": version, "kind": resource.kind}
    objects: list[Raw] = []
    token = ""
    while True:
        query = urlencode({"limit": PAGE_SIZE, "continue": token})
        page = await client.get(f"{root}/{version}/{resource.plural}?{query}")
        objects += ({**type_meta, **item} for item in page["items"])
        token = page["metadata"].get("continue")
        if not token:
            return objects
