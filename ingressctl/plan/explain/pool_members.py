"""Find the InferencePool behind a backend, its pods and those of its endpoint picker."""

from ingressctl.api import inference_pools
from ingressctl.api.inference_pools import Pool
from ingressctl.api.refs import Ref
from ingressctl.core.model import Target
from ingressctl.core.snapshot import Reader
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.routing.pod_templates import PodTemplate
from ingressctl.providers.gateway_api import backends


def find(target: Target, reader: Reader) -> Pool | None:
    """Return the pool that a backend of a route table stands for, if it is in the snapshot."""
    obj = backends.find_pool(target, reader)
    return inference_pools.parse(obj) if obj else None


def list_servers(pool: Pool, reader: Reader) -> list[PodTemplate]:
    """Return the workloads that the pool selects."""
    return pod_templates.find(pool.selector, reader, pool.ref.namespace) if pool.selector else []


def list_pickers(service: Ref, reader: Reader) -> list[PodTemplate]:
    """Return the workloads behind a picker's Service."""
    selector = pod_templates.get_selector(reader.get(service) or {})
    return pod_templates.find(selector, reader, service.namespace) if selector else []


def describe(pool: Pool, reader: Reader) -> str:
    """Describe where the pool's requests end, and what chooses the pod."""
    servers = " and ".join(dict.fromkeys(str(server.ref) for server in list_servers(pool, reader)))
    labels, ports = pod_templates.format_selector(pool.selector), ", ".join(map(str, pool.ports))
    text = f"pods {f'of {servers}' if servers else f'with {labels}'}, port {ports}"
    return f"{text}, picked by {pool.picker} port {pool.picker_port}" if pool.picker else text
