"""Reconcile the VirtualService and DestinationRule of a ServerlessService, as net-istio does.

A sidecar normally picks any pod of a Service. With these objects, a request that carries the
passthrough header goes to the pod whose IP it was sent to.
"""

from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.knative import ingresses, keys, ports
from ingressctl.api.refs import Owner, Raw, Ref, labels_of, owner_of
from ingressctl.core import naming
from ingressctl.core.kinds import DESTINATION_RULE, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.serving import resources

_INGRESS_CLASS = ingresses.expand_class("istio")
_PASSTHROUGH_HEADER = "K-Passthrough-Lb"
_TLS_MODE_LABEL = "security.istio.io/tlsMode"
_POD_PORTS = (*map(ports.get_serving_port, ("http1", "h2c")), *ports.METRICS.values())


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return both objects once the private Service is known. Knative writes the status."""
    provider = adapter_registry.find_class_provider(_INGRESS_CLASS, reader)
    name = (obj.get("status") or {}).get("privateServiceName")
    if not (provider and name and knative_hosts.load_network_config(reader).pod_addressability):
        return Outcome(objects=())
    owner = owner_of(obj)
    host = naming.internal_host(name, owner.ref.namespace, reader.settings.cluster_domain)
    has_sidecars = reader.settings.replaces_serving and _has_sidecars(owner.ref, name, reader)
    subsets = _build_subsets(host, has_sidecars=has_sidecars)
    specs = {DESTINATION_RULE: subsets, VIRTUAL_SERVICE: _build_routes(host)}
    objects = tuple(_build_object(kind, name, spec, owner) for kind, spec in specs.items())
    return Outcome(provider=provider, objects=objects, route_kinds=tuple(specs))


def _has_sidecars(revision: Ref, name: str, reader: Reader) -> bool:
    """Return whether all pods of a revision have Istio sidecars.

    While it has no pod, the stored DestinationRule shows the last result.
    """
    if pods := reader.list(
        resources.POD.identity, revision.namespace, {keys.REVISION: revision.name}
    ):
        return all(labels_of(pod).get(_TLS_MODE_LABEL) == "istio" for pod in pods)
    stored = reader.get(Ref(*DESTINATION_RULE, revision.namespace, name)) or {}
    subsets = list_items(stored.get("spec"), "subsets")
    return any("portLevelSettings" in get_mapping(subset, "trafficPolicy") for subset in subsets)


def _build_subsets(host: str, *, has_sidecars: bool) -> Raw:
    """Set PASSTHROUGH for each port if the pods have sidecars.

    If a whole subset has it, istiod disables mutual TLS while it knows no endpoint, and may not
    enable it again when a revision leaves zero. A port's setting follows the PeerAuthentication.
    """
    direct: Raw = {"loadBalancer": {"simple": "PASSTHROUGH"}}
    if has_sidecars:
        direct = {
            "portLevelSettings": [{"port": {"number": port}, **direct} for port in _POD_PORTS]
        }
    subsets = [
        {"name": "normal", "trafficPolicy": {"loadBalancer": {"simple": "LEAST_REQUEST"}}},
        {"name": "direct", "trafficPolicy": direct},
    ]
    return {"host": host, "subsets": subsets}


def _build_routes(host: str) -> Raw:
    direct = {
        "match": [{"headers": {_PASSTHROUGH_HEADER: {"exact": "true"}}}],
        "route": [{"destination": {"host": host, "subset": "direct"}}],
    }
    normal = {"route": [{"destination": {"host": host, "subset": "normal"}}]}
    return {"hosts": [host], "http": [direct, normal]}


def _build_object(kind: Kind, name: str, spec: Raw, owner: Owner) -> Raw:
    metadata = owner.build_child_metadata(name)
    return {"apiVersion": f"{kind[0]}/v1beta1", "kind": kind[1], "metadata": metadata, "spec": spec}
