"""Edit one object with a merge patch that is conditional on its resourceVersion."""

from collections.abc import Callable
from functools import partial

import tenacity

from ingressctl.api.formats.merge_patch import build_merge_patch
from ingressctl.api.refs import Raw
from ingressctl.cluster.client import retries
from ingressctl.cluster.client.api_errors import CONFLICT, ApiStatusError
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient

ATTEMPTS = 8


def _is_conflict(error: BaseException) -> bool:
    return isinstance(error, ApiStatusError) and error.status == CONFLICT


@tenacity.retry(
    retry=tenacity.retry_if_exception(_is_conflict),
    wait=tenacity.wait_random(0, 0.1),
    stop=tenacity.stop_after_attempt(ATTEMPTS),
    reraise=True,
)
async def patch(
    client: RestClient, path: str, transform: Callable[[Raw], Raw], *, manager: str
) -> Raw:
    """Read, transform and patch an object, starting over if another client writes in between.

    Returns the stored object. Raises ApiStatusError or TransportError.
    """
    current = await retries.send(partial(client.get, path))
    body = build_merge_patch(transform(current), current)
    if not body:
        return current
    body.setdefault("metadata", {})["resourceVersion"] = current["metadata"]["resourceVersion"]
    query = {"fieldManager": manager}
    return await retries.send(partial(client.send, "PATCH", path, query, body, MERGE_PATCH))
