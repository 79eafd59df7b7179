"""Give a Standard-mode pod that shuts down gracefully the time to finish its requests.

Kubernetes kills a pod 30 s after its deletion, but the default route timeout lets a request take
longer. A `timeout` that the user sets does not lengthen the period: editing it would then replace
the pods, and a server that ignores SIGTERM would occupy its GPU for that long.
"""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw
from ingressctl.core.drift import workloads

FIELD = "terminationGracePeriodSeconds"
DEFAULT_TIMEOUT = 60
"""The route timeout of a component that sets none."""
KUBERNETES_DEFAULT = 30
_HOOK_SECONDS = 10
"""The time allowed for a preStop hook that does not say how long it takes."""


def add_default(desired: Raw, stored: Raw | None) -> Raw:
    """Set the period of a Deployment with a preStop hook, unless that alone would replace pods."""
    template = desired["spec"]["template"]
    seconds = compute_default(template["spec"])
    if FIELD in template["spec"] or seconds == KUBERNETES_DEFAULT:
        return desired
    template = {**template, "spec": {**template["spec"], FIELD: seconds}}
    extended = {**desired, "spec": {**desired["spec"], "template": template}}
    if stored is None or workloads.has_desired_template(stored, extended):
        return extended
    # The running pods lack the period. They get it when another change replaces them.
    return desired if workloads.has_desired_template(stored, desired) else extended


def compute_default(pod: Raw) -> int:
    """Return the period of a pod that sets none. Requests may arrive until its hooks have ended."""
    containers = list_items(pod, "containers")
    hooks = [get_mapping(container.get("lifecycle"), "preStop") for container in containers]
    sleeps = [get_mapping(hook, "sleep").get("seconds") for hook in hooks if hook]
    if not sleeps:
        return KUBERNETES_DEFAULT
    return DEFAULT_TIMEOUT + max(
        item if isinstance(item, int) else _HOOK_SECONDS for item in sleeps
    )
