"""Defer scaling down a service with canaries until its traffic has shifted."""

from __future__ import annotations

from ingressctl.api.refs import Raw
from ingressctl.core.drift import spec_comparison
from ingressctl.sources.kserve.common import autoscaling


def is_scale_down(desired: Raw, stored: Raw) -> bool:
    """Return whether an update lowers a Deployment's or autoscaler's minimum replicas."""
    new, old = autoscaling.get_min_replicas(desired), autoscaling.get_min_replicas(stored)
    return new is not None and old is not None and new < old


def keep_replicas(desired: Raw, stored: Raw) -> Raw | None:
    """Return the update with the current replicas, or None if the template is unchanged."""
    if spec_comparison.is_same_template(desired["spec"], stored["spec"]):
        return None
    return {**desired, "spec": {**desired["spec"], "replicas": stored["spec"]["replicas"]}}
