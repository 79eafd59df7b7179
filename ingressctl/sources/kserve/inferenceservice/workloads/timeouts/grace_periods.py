"""Give a Standard-mode pod the time to leave the gateways and to finish its requests.

Kubernetes sends SIGTERM before every gateway has stopped routing to a pod, and kills the pod 30 s
later. So each container gets a preStop delay, and the pod a grace period that covers the route's
timeout. These defaults never replace a pod themselves: an existing template gets them, or their
new values, with its next rollout.

The delay needs Kubernetes 1.30. The period is the component's `timeout`, but at least 60 s, plus
the hook's sleep. It is at least 600 s if the service lists models or has `timeout: 0`. The
predictor takes the longest `timeout` of all components.
"""

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw
from ingressctl.core.drift import leftovers, managed_fields, workloads

FIELD = "terminationGracePeriodSeconds"
DEFAULT_TIMEOUT = 60
"""The route timeout of a component that sets none."""
KUBERNETES_DEFAULT = 30
_DELAY_SECONDS = 5
_DELAY = {"sleep": {"seconds": _DELAY_SECONDS}}
_HOOK_SECONDS = 10
"""The time allowed for a preStop hook that does not say how long it takes."""


def add_defaults(desired: Raw, stored: Raw | None, timeout: int, *, can_sleep: bool) -> Raw:
    """Return the Deployment for a rollout, with the hooks and the period that the user left out."""
    pod = _get_pod(desired)
    period = pod.get(FIELD)
    # The API server rejects a sleep that is longer than the period.
    is_too_short = isinstance(period, int) and period <= _DELAY_SECONDS
    if can_sleep and not is_too_short:
        pod = _add_delays(pod, set(_list_hooks(pod)) - _list_foreign_hooks(stored or {}))
    return _with_pod(desired, {FIELD: _compute_period(pod, timeout), **pod})


def keep_stored(desired: Raw, stored: Raw) -> Raw:
    """Return the desired Deployment with the defaults that the running pods have."""
    running = _get_pod(stored)
    delayed = {name for name, hook in _list_hooks(running).items() if hook == _DELAY}
    pod = _add_delays(_get_pod(desired), delayed)
    if FIELD in running:
        pod = {FIELD: running[FIELD], **pod}
    return _with_pod(desired, pod)


def is_running(desired: Raw, stored: Raw) -> bool:
    """Return whether applying a Deployment would keep its pods.

    With the feature gate PodLifecycleSleepAction off, the API server drops the delay, although it
    records the delay's owner.
    """
    if workloads.has_desired_template(stored, desired):
        return True
    return workloads.has_desired_template(leftovers.release_removed_fields(stored), desired)


def _compute_period(pod: Raw, timeout: int) -> int:
    """Return the grace period: the request timeout plus the longest preStop hook.

    Requests may arrive until the hooks have ended.
    """
    hooks = filter(None, _list_hooks(pod).values())
    sleeps = (get_mapping(hook, "sleep").get("seconds") for hook in hooks)
    delays = (seconds if isinstance(seconds, int) else _HOOK_SECONDS for seconds in sleeps)
    return timeout + max(delays, default=0)


def _add_delays(pod: Raw, names: set[str]) -> Raw:
    containers = []
    for container in list_items(pod, "containers"):
        lifecycle = get_mapping(container, "lifecycle")
        if container.get("name") in names and not lifecycle.get("preStop"):
            containers.append({**container, "lifecycle": {**lifecycle, "preStop": _DELAY}})
        else:
            containers.append(dict(container))
    return {**pod, "containers": containers}


def _list_foreign_hooks(stored: Raw) -> set[str]:
    """Return the containers whose hook a webhook or a user added. It allows no second handler."""
    hooks = _list_hooks(_get_pod(stored))
    custom = {name for name, hook in hooks.items() if hook not in ({}, _DELAY)}
    entries = managed_fields.list_entries(stored) if custom else []
    if not entries:
        return set()
    for entry in entries:
        if not managed_fields.is_controller(entry, stored):
            continue
        owned = get_mapping(entry, "fieldsV1", "f:spec", "f:template", "f:spec", "f:containers")
        custom -= {
            name
            for name in custom
            if "f:preStop" in get_mapping(owned, f'k:{{"name":"{name}"}}', "f:lifecycle")
        }
    return custom


def _list_hooks(pod: Raw) -> dict[str, Raw]:
    """Return each container's preStop hook, which may be empty."""
    return {
        str(container.get("name")): get_mapping(container, "lifecycle", "preStop")
        for container in list_items(pod, "containers")
    }


def _get_pod(deployment: Raw) -> Raw:
    return get_mapping(deployment, "spec", "template", "spec")


def _with_pod(deployment: Raw, pod: Raw) -> Raw:
    template = {**deployment["spec"]["template"], "spec": pod}
    return {**deployment, "spec": {**deployment["spec"], "template": template}}
