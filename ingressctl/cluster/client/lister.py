"""List several kinds from a cluster once, without writing anything.

Kinds that are not served and lists that RBAC denies are reported in the result. They do not fail
the other lists.
"""

import asyncio
from collections.abc import AsyncIterator, Iterable, Mapping
from contextlib import asynccontextmanager
from functools import partial

from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import FORBIDDEN, NOT_FOUND, ApiStatusError
from ingressctl.cluster.client.connection import (
    ClusterAccessError,
    Connection,
    KubeOptions,
    connect,
)
from ingressctl.cluster.client.reader import ApiReader, list_candidate_versions
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.tasks import map_all
from ingressctl.core.kinds import Resource

MAX_CONCURRENT_LISTS = 8

CURRENT_NAMESPACE = "."
"""Placeholder for the namespace from --namespace or the context. It is not a valid name."""


class ListRequest(Record):
    """A kind to list in all namespaces, or in the given ones (see `CURRENT_NAMESPACE`)."""

    resource: Resource
    namespaces: tuple[str, ...] = ()
    field_selector: str = ""
    label_selector: str = ""


class AccessDenial(Record):
    """A list or watch that RBAC denied in `namespace` ("" for all namespaces).

    `fallback_namespace` is the namespace that was listed instead, or "" if there was none.
    """

    resource: Resource
    namespace: str
    reason: str
    fallback_namespace: str = ""
    verb: str = "list"


class ListResult(Record):
    """The listed objects, the kinds that are not served and the denied lists."""

    objects: tuple[Raw, ...]
    absent: frozenset[Kind]
    refused: tuple[AccessDenial, ...]
    namespace: str


class KindResult(Record):
    """The result of one `ListRequest`."""

    objects: tuple[Raw, ...] = ()
    refused: tuple[AccessDenial, ...] = ()
    absent: bool = False


def list_objects(
    requests: Iterable[ListRequest],
    kube_options: KubeOptions,
    *,
    seconds: float | None,
    default_namespace: str = "",
) -> ListResult:
    """Run all requests within a total of `seconds` (None for no timeout).

    If a cluster-wide list is forbidden, `default_namespace` is listed instead. Raises
    ClusterAccessError if the cluster is unreachable or rejects the credentials.
    """
    return asyncio.run(_list_all(tuple(requests), kube_options, seconds, default_namespace))


@asynccontextmanager
async def open_reader(
    connection: Connection, kube_options: KubeOptions, seconds: float | None
) -> AsyncIterator[ApiReader]:
    """Provide a reader. A timeout or a failed request in the block raises ClusterAccessError."""
    try:
        async with RestClient(kube_options, seconds=0, connection=connection) as client:
            yield ApiReader(client, seconds)
    except TimeoutError:
        host = connection.configuration.host
        raise ClusterAccessError(
            f"the cluster at {host} did not respond within {seconds:g} s"
        ) from None
    except (TransportError, ApiStatusError) as error:
        raise build_access_error(error, connection) from None


def build_access_error(error: Exception, connection: Connection) -> ClusterAccessError:
    """Convert a failed request into a user-facing error."""
    host = connection.configuration.host
    if isinstance(error, ApiStatusError):
        text = f"the cluster at {host} returned {error.status}: {error.message}"
        return ClusterAccessError(text, remedy=api_errors.suggest_waiting(error))
    return ClusterAccessError(f"the cluster at {host} cannot be reached: {error}")


async def _list_all(
    requests: tuple[ListRequest, ...],
    kube_options: KubeOptions,
    seconds: float | None,
    default_namespace: str,
) -> ListResult:
    connection = await connect(kube_options, seconds)
    default_namespace = default_namespace or connection.namespace or "default"
    async with open_reader(connection, kube_options, seconds) as reader, asyncio.timeout(seconds):
        served = await reader.discover_versions()
        list_kind = partial(_list_kind, reader, served=served, default_namespace=default_namespace)
        results = await map_all(list_kind, requests, MAX_CONCURRENT_LISTS)
    pairs = tuple(zip(requests, results, strict=True))
    return ListResult(
        tuple(obj for item in results for obj in item.objects),
        frozenset(request.resource.identity for request, item in pairs if item.absent),
        tuple(refused for item in results for refused in item.refused),
        connection.namespace,
    )


async def _list_kind(
    reader: ApiReader,
    request: ListRequest,
    served: Mapping[str, frozenset[str]] | None,
    default_namespace: str,
) -> KindResult:
    """List one kind in the first version that serves it. Raises ApiStatusError."""
    for version in list_candidate_versions(request.resource, served):
        result = await _list_version(reader, request, version, default_namespace)
        if not result.absent:
            return result
    return KindResult(absent=True)


async def _list_version(
    reader: ApiReader, request: ListRequest, version: str, default_namespace: str
) -> KindResult:
    """List one version of a kind, recording RBAC denials. Raises ApiStatusError."""
    resource = request.resource
    namespaces = [
        default_namespace if namespace == CURRENT_NAMESPACE else namespace
        for namespace in request.namespaces
    ] or [""]
    objects: list[Raw] = []
    refused: list[AccessDenial] = []
    for namespace in namespaces:
        try:
            objects += await reader.list_objects(
                resource, version, namespace, request.field_selector, request.label_selector
            )
        except ApiStatusError as error:
            if error.status == NOT_FOUND:
                return KindResult(absent=True)
            if error.status != FORBIDDEN:
                raise
            try:
                fallback = await _list_fallback(
                    reader, request, version, "" if namespace else default_namespace
                )
            except ApiStatusError as fallback_error:
                if fallback_error.status != NOT_FOUND:
                    raise
                return KindResult(absent=True)  # RBAC denies a request before its kind is looked up
            objects += fallback or ()
            fallback_namespace = default_namespace if fallback is not None else ""
            refused.append(AccessDenial(resource, namespace, error.message, fallback_namespace))
    return KindResult(tuple(objects), tuple(refused))


async def _list_fallback(
    reader: ApiReader, request: ListRequest, version: str, default_namespace: str
) -> list[Raw] | None:
    """List one namespace after a cluster-wide denial, or return None if that is denied."""
    if not (default_namespace and request.resource.namespaced):
        return None
    selectors = (request.field_selector, request.label_selector)
    try:
        return await reader.list_objects(request.resource, version, default_namespace, *selectors)
    except ApiStatusError as error:
        if error.status != FORBIDDEN:
            raise
        return None
