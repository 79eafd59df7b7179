"""Check that an activator runs. Without one, revisions stay Ready but cannot start from zero."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.extensions.serving.resources import POD_AUTOSCALER, SERVERLESS_SERVICE
from ingressctl.finding_codes import codes
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests import overlay


def check(context: CheckContext) -> Iterator[Finding]:
    """Report a missing activator, with the ServerlessService of each revision that depends on it.

    The chart's Deployment shows the outage before a revision is idle. The controller's own report
    also covers other activators, and users who may not list that Deployment.
    """
    snapshot = context.base
    installed = snapshot.list(DEPLOYMENT, None, controllers.build_labels("activator"))
    deployments = [obj for obj in installed if overlay.is_live(obj)]
    services = [obj for obj in snapshot.list(SERVERLESS_SERVICE.identity) if overlay.is_live(obj)]
    if deployments and not any(map(_is_available, deployments)):
        activator = ref_of(deployments[0])
    elif any("NoActivator" in _list_reasons(obj) for obj in services):
        activator = Ref(*SERVICE, *context.settings.activator_service.split("/"))
    else:
        return
    stranded = (ref_of(obj) for obj in services if _needs_activator(obj, snapshot))
    yield Finding.of(
        codes.NO_ACTIVATOR_RUNNING, activator, *stranded, namespace=activator.namespace
    )


def _is_available(deployment: Raw) -> bool:
    return bool((deployment.get("status") or {}).get("availableReplicas"))


def _needs_activator(service: Raw, snapshot: Snapshot) -> bool:
    """Return whether a route leads to the revision, and it has no pod."""
    autoscaler = snapshot.get(Ref(*POD_AUTOSCALER.identity, *ref_of(service)[2:])) or {}
    is_routed = get_spec(autoscaler).get("reachability") != "Unreachable"
    return is_routed and "NoHealthyBackends" in _list_reasons(service)


def _list_reasons(obj: Raw) -> list[str]:
    return [item.get("reason") for item in (obj.get("status") or {}).get("conditions") or ()]
