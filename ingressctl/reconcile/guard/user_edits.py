"""Recognize the hosts that a service loses through its owner's edit, which is never held."""

import itertools
import re

from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS
from ingressctl.api.model_host import MODELS
from ingressctl.api.refs import (
    Raw,
    annotations_of,
    ref_of,
)
from ingressctl.reconcile.guard import hosts
from ingressctl.reconcile.guard.hosts import HostEvidence
from ingressctl.reconcile.pipeline import ReconcileResult


def find_hosts(
    obj: Raw, step: ReconcileResult, evidence: HostEvidence, removed: set[str]
) -> set[str]:
    """Return the hosts of dropped components, tags and models."""
    components = _find_hosts_of_dropped_components(obj, step, evidence, removed)
    tags = _find_dropped_tag_hosts(step, evidence, removed - components)
    return components | tags | _find_abandoned_model_host(obj, evidence)


def _find_hosts_of_dropped_components(
    obj: Raw, step: ReconcileResult, evidence: HostEvidence, names: set[str]
) -> set[str]:
    """Return the hosts of components that left the spec or are private, as the user has asked.

    Such a host differs from another stored one only in the component's name. That name alone proves
    nothing, because the namespace or the domain may contain it.
    """
    spec, service = obj.get("spec") or {}, ref_of(obj).name
    dropped = [f"{service}-{part}" for part in OPTIONAL_COMPONENTS if not spec.get(part)]
    dropped += step.served.visibility.private_backends
    stored = hosts.list_hosts(evidence.xds).union(*evidence.objects.values())
    return {
        name
        for name in names
        for component, sibling in itertools.product(dropped, (service, f"{service}-predictor"))
        for match in re.finditer(re.escape(component), name)
        if name[: match.start()] + sibling + name[match.end() :] in stored
    }


def _find_abandoned_model_host(obj: Raw, evidence: HostEvidence) -> set[str]:
    """Return the model host if the service lists no model any more, which is the user's edit."""
    if annotations_of(obj).get(MODELS):
        return set()
    groups = (group for route in evidence.xds for group in route.groups)
    return {group.hosts[0].name for group in groups if group.dispatch}


def _find_dropped_tag_hosts(
    step: ReconcileResult, evidence: HostEvidence, names: set[str]
) -> set[str]:
    """Return the tag hosts whose predictor keeps its host, because those follow their canaries."""
    predictor = f"{step.ref.name}-predictor"
    kept = hosts.list_hosts(evidence.xds).union(*evidence.objects.values()) - names
    affixes = [host.partition(predictor) for host in kept if predictor in host]
    return {
        name
        for name in names
        for prefix, _, suffix in affixes
        if name.startswith(prefix) and name.endswith(f"-{predictor}{suffix}")
    }
