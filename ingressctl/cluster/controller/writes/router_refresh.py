"""Make the kubelet refresh the graph that routers mount, without restarting them.

The kubelet rewrites a mounted ConfigMap whenever it syncs the pod. That happens about once a
minute, and at once when an annotation of the pod changes. A router must refuse a tag before another
version gets traffic, so it cannot wait that minute.
"""

import logging
from collections.abc import Awaitable, Callable
from http import HTTPStatus

from ingressctl.api.annotations.keys import GRAPH_VERSION
from ingressctl.api.kserve.route_labels import GRAPH_LABEL
from ingressctl.api.refs import Raw, labels_of, ref_of, version_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError

LOG = logging.getLogger("ingressctl.controller")


async def refresh(
    config_map: Raw, client: RestClient, patch: Callable[[str, Raw], Awaitable[object]]
) -> None:
    """Annotate the pods that mount a graph's ConfigMap. A failure only delays their reload."""
    graph = labels_of(config_map).get(GRAPH_LABEL)
    if not graph:
        return
    path = f"/api/v1/namespaces/{ref_of(config_map).namespace}/pods"
    body = {"metadata": {"annotations": {GRAPH_VERSION: version_of(config_map)}}}
    try:
        found = await client.get(path, {"labelSelector": f"{GRAPH_LABEL}={graph}"})
        for pod in found.get("items") or ():
            try:
                await patch(f"{path}/{pod['metadata']['name']}", body)
            except ApiStatusError as error:
                if error.status != HTTPStatus.NOT_FOUND:
                    raise
    except (ApiStatusError, TransportError) as error:
        keys = {"object": str(ref_of(config_map)), "error": str(error)}
        LOG.warning("cannot annotate the routers, so they reload late", extra={"keys": keys})
