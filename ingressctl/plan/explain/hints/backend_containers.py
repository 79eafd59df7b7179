"""Find the containers that answer behind a backend."""

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.checks import knative_services
from ingressctl.sources.kserve.common import servers


def find(service: InferenceService | None, backend: Service, snapshot: Snapshot) -> list[Raw]:
    """Return the containers of a backend's workload, or else those that its service specifies."""
    deployed = _list_deployed(backend, snapshot)
    if deployed or service is None:
        return deployed
    component = find_component(service, backend.name)
    return list(servers.list_containers(service.raw, component, snapshot))


def _list_deployed(backend: Service, snapshot: Snapshot) -> list[Raw]:
    """Return the containers behind a backend, or none if the snapshot lacks its workload."""
    namespace, name = backend.namespace, backend.name
    if revision := snapshot.get(Ref(*KNATIVE_REVISION, namespace, name)):
        return list_items(get_spec(revision), "containers")
    workload = knative_services.find_revision_owner(backend.ref, snapshot)
    workload = workload or snapshot.get(Ref(*DEPLOYMENT, namespace, name))
    return list_items(get_mapping(workload, "spec", "template", "spec"), "containers")


def find_component(service: InferenceService, backend: str) -> Raw:
    """Return the spec of the component or canary whose Service has this name."""
    spec = get_spec(service.raw)
    for canary, raw in zip(service.canaries, list_items(spec, "canary"), strict=False):
        if service.canary_name(canary) == backend:
            return get_mapping(raw, "predictor")
    names = (name for name, _ in service.components if service.object_name(name) == backend)
    return get_mapping(spec, next(names, service.entry))
