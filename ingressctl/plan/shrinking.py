"""Pods of an owner with canaries go only when their traffic has gone (F7)."""

from __future__ import annotations

from ingressctl.api.refs import Raw
from ingressctl.core import templates
from ingressctl.core.kserve import autoscaling


def shrinks(wanted: Raw, stored: Raw) -> bool:
    """Whether a Deployment or an autoscaler is to ask for fewer pods."""
    new, old = autoscaling.fewest_pods(wanted), autoscaling.fewest_pods(stored)
    return new is not None and old is not None and new < old


def meanwhile(wanted: Raw, stored: Raw) -> Raw | None:
    """What to write of an object that may not shrink yet: new pods, as many as before; None
    where it has nothing as urgent."""
    if templates.same_template(wanted["spec"], stored["spec"]):
        return None
    return {**wanted, "spec": {**wanted["spec"], "replicas": stored["spec"]["replicas"]}}
