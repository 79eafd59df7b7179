"""Read the metrics of a service's model servers through the API server, with no Prometheus."""

import asyncio
from collections import Counter
from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from yarl import URL

from ingressctl.api import containers
from ingressctl.api.formats import server_metrics
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.server_metrics import Reading
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.cluster import tasks
from ingressctl.cluster.api_proxy import ProxySender
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import ClusterAccessError, KubeOptions
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.rollouts.comparison import answering_pods
from ingressctl.cluster.rollouts.comparison.sender import Endpoint
from ingressctl.cluster.rollouts.request_counts import TIMEOUT_SECONDS, MetricsError
from ingressctl.core.status import conditions
from ingressctl.plan.describe import proxied_routes

Selectors = Mapping[str, Mapping[str, str]]
"""The labels of each backend's pods."""

_DEFAULT_PORT = 8080
_CONCURRENCY = 64


class Server(NamedTuple):
    """The model server in a pod."""

    backend: str
    pod: str


async def read(kube: KubeOptions, namespace: str, selectors: Selectors) -> dict[Server, Reading]:
    """Read each ready pod once. Raises MetricsError."""
    try:
        async with RestClient(kube) as client, ProxySender(client, (), TIMEOUT_SECONDS) as sender:
            pods = {
                Server(backend, ref_of(pod).name): pod
                for backend, selector in selectors.items()
                for pod in await answering_pods.list_pods(client, namespace, selector)
                if conditions.get_status(get_mapping(pod, "status"), "Ready") == "True"
            }
            readings = await tasks.map_all(partial(_read_pod, sender), pods.values(), _CONCURRENCY)
    except ClusterAccessError as error:
        raise MetricsError("; ".join(filter(None, (str(error), error.remedy)))) from None
    except (ApiStatusError, TransportError) as error:
        raise MetricsError(f"cannot list the pods: {error}") from None
    return dict(zip(pods, readings, strict=True))


async def count_requests(
    kube: KubeOptions, namespace: str, selectors: Selectors, seconds: float
) -> Counter[str]:
    """Return the requests that each backend serves in the next `seconds`. Raises MetricsError."""
    before = await read(kube, namespace, selectors)
    for server in (server for server, reading in before.items() if reading.requests is None):
        raise MetricsError(f"the server in pod {server.pod} has no known request counter")
    await asyncio.sleep(seconds)
    after = await read(kube, namespace, selectors)
    counts: Counter[str] = Counter()
    for server in before.keys() | after.keys():
        old, new = before.get(server), after.get(server)
        if not (old and new and new.started == old.started):
            raise MetricsError(f"pod {server.pod} started or stopped meanwhile; try again")
        if (increase := (new.requests or 0) - (old.requests or 0)) < 0:
            raise MetricsError(f"the counter of pod {server.pod} was reset meanwhile; try again")
        counts[server.backend] += increase
    return counts


async def _read_pod(sender: ProxySender, pod: Raw) -> Reading:
    ref, annotations = ref_of(pod), annotations_of(pod)
    listed = list_items(pod.get("spec"), "containers")
    server = max(listed, key=lambda container: container.get("name") == "kserve-container")
    if containers.get_flag(server, "workers") not in ("", "1"):
        raise MetricsError(f"pod {ref.name} has several workers, which each count for themselves")
    ports = [
        annotations.get("prometheus.kserve.io/port", ""),
        *(get_text(port, "containerPort") for port in list_items(server, "ports")),
    ]
    port = next((int(text) for text in ports if text.isdecimal()), _DEFAULT_PORT)
    origin = URL(proxied_routes.format_path("pods", ref.namespace, ref.name, port))
    path = annotations.get("prometheus.kserve.io/path", server_metrics.PATH)
    response = await sender.fetch(Endpoint(origin, "", {}, {"accept": "text/plain"}), "GET", path)
    if response.failure:
        raise MetricsError(f"cannot read the metrics of pod {ref.name}: {response.failure}")
    return server_metrics.parse(response.content)
