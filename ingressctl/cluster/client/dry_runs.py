"""Submit writes as server-side dry runs, which pass admission but store nothing."""

import asyncio
import re
from collections.abc import Sequence

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.cluster.client import codec
from ingressctl.cluster.client.api_errors import FORBIDDEN, ApiStatusError
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import (
    APPLY_PATCH,
    JSON,
    MERGE_PATCH,
    RestClient,
    TransportError,
    decode_response,
)

MAX_CONCURRENT_REQUESTS = 8

_QUERY = {"dryRun": "All", "fieldValidation": "Strict", "fieldManager": "ingressctl-preview"}
_REJECTED = (400, FORBIDDEN, 422)
_DENIED_BY_RBAC = re.compile(r"\bis forbidden:.* cannot (create|patch)\b")
_UNSUPPORTED = "does not support dry run"
_VIOLATES_SCHEMA = "failed to create typed patch object"
"""Server-side apply reports an unknown field or a wrong type with the status 500."""
_WARNING = re.compile(r'299 \S+ "((?:[^"\\]|\\.)*)"')


class Write(Record):
    """An object to create in the collection at `path`, or a patch of the object there."""

    path: str
    body: Raw
    is_patch: bool
    applier: str = ""
    """The field manager, if the patch is a server-side apply instead of a merge patch."""


class Verdict(Record):
    """The object that would be stored, or why it would be rejected, or why the dry run failed."""

    stored: Raw | None = None
    rejection: str = ""
    failure: str = ""
    warnings: tuple[str, ...] = ()


def submit(
    writes: Sequence[Write], kube_options: KubeOptions, *, seconds: float | None
) -> list[Verdict]:
    """Return a verdict for each write, within a total of `seconds`. Raises ClusterAccessError."""
    return asyncio.run(_submit_all(writes, kube_options, seconds))


async def _submit_all(
    writes: Sequence[Write], kube_options: KubeOptions, seconds: float | None
) -> list[Verdict]:
    deadline = asyncio.get_running_loop().time() + seconds if seconds else None
    limit = asyncio.Semaphore(MAX_CONCURRENT_REQUESTS)
    async with RestClient(kube_options, seconds=seconds or 0) as client:

        async def submit_in_time(write: Write) -> Verdict:
            try:
                async with asyncio.timeout_at(deadline), limit:
                    return await _submit(write, client)
            except TimeoutError:
                return Verdict(failure=f"no response within {seconds:g} s")

        return await asyncio.gather(*map(submit_in_time, writes))


async def _submit(write: Write, client: RestClient) -> Verdict:
    method, content_type = ("PATCH", MERGE_PATCH) if write.is_patch else ("POST", JSON)
    query = _QUERY
    if write.applier:
        query = {**_QUERY, "fieldManager": write.applier, "force": "true"}
        content_type = APPLY_PATCH
    try:
        response = await client.request(method, write.path, query, write.body, content_type)
        stored = decode_response(response.body, codec.decode_object)
    except TransportError as error:
        return Verdict(failure=str(error))
    except ApiStatusError as error:
        if denied := _DENIED_BY_RBAC.search(error.message):
            return Verdict(failure=f"no permission to {denied[1]} it")
        is_refused = error.status in _REJECTED or _VIOLATES_SCHEMA in error.message
        if is_refused and _UNSUPPORTED not in error.message:
            return Verdict(rejection=error.message)
        return Verdict(failure=error.message)
    quoted = _WARNING.findall(",".join(response.warnings))
    return Verdict(stored, warnings=tuple(re.sub(r"\\(.)", r"\1", text) for text in quoted))
