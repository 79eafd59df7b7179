"""Find a revision's ready pods, and how the autoscaler can reach their queue-proxies."""

from datetime import datetime

from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, is_terminating, labels_of
from ingressctl.core import naming
from ingressctl.core.results.scaling import Pod, ScrapeMode, ScrapeTarget
from ingressctl.core.routing import knative_hosts
from ingressctl.core.status import conditions
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import Reconciliation

_MESH_MODES: dict[str, ScrapeMode] = {"enabled": "service", "disabled": "pods"}


def list_all(state: Reconciliation) -> tuple[Raw, ...]:
    """Return the pods of the PodAutoscaler's revision."""
    revision = labels_of(state.obj).get(keys.REVISION) or state.name
    return state.reader.list(resources.POD.identity, state.namespace, {keys.REVISION: revision})


def list_ready(state: Reconciliation) -> tuple[Pod, ...]:
    """Return the pods that are running, ready and not terminating."""
    statuses = (pod["status"] for pod in list_all(state) if _is_ready(pod))
    return tuple(Pod(status.get("podIP") or "", _get_start_time(status)) for status in statuses)


def resolve_scrape_target(state: Reconciliation, service: str) -> ScrapeTarget:
    """Prefer the cluster IP, which also works where the cluster's DNS is not available."""
    address = ((state.get(resources.SERVICE, service) or {}).get("spec") or {}).get("clusterIP")
    if address in (None, "", "None"):
        domain = state.reader.settings.cluster_domain
        address = naming.internal_host(service, state.namespace, domain)
    return ScrapeTarget(f"{service}.{state.namespace}", str(address), _read_scrape_mode(state))


def _read_scrape_mode(state: Reconciliation) -> ScrapeMode:
    network = knative_hosts.load_network_config(state.reader)
    if network.pod_addressability:
        return "passthrough"
    return _MESH_MODES.get(network.mesh_mode, "auto")


def _is_ready(pod: Raw) -> bool:
    status = pod.get("status") or {}
    is_running = status.get("phase") == "Running" and not is_terminating(pod)
    return is_running and conditions.get_status(status, "Ready") == "True"


def _get_start_time(status: Raw) -> float:
    started = status.get("startTime")
    return datetime.fromisoformat(str(started)).timestamp() if started else 0
