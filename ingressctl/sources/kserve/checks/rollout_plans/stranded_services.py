"""Report services whose latest revision is held back for a rollout plan that nothing runs."""

import json
import shlex
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative import names
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import COMPONENTS, InferenceService
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.rollout_pins import STABLE_FIELD
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD
from ingressctl.api.refs import Ref, annotations_of, uid_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.permissions import ROLLOUTS, WORKLOADS, WRITES
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Check the services that a cluster stores. A manifest has no pin or hold."""
    for service in context.services:
        if not uid_of(service.raw):
            continue
        if pinned := _find_pinned(service, context):
            yield from _check_pin(service, pinned, context)
            continue
        component = rollout_holds.find_held_component(service.raw)
        if component and _is_stranded(service, component, context):
            yield Finding.of(
                codes.SERVICE_STRANDED,
                service.ref,
                path=f"spec.{component}.{PERCENT_FIELD}",
                component=component,
                percent=rollout_holds.get_percent(service.raw, component),
                cause=f"{PERCENT_FIELD} was set",
                remedy=_suggest_release(service, component),
            )


def _find_pinned(service: InferenceService, context: KServeContext) -> str:
    """Return the first component with a pin, or "". A missing Route would be created with one."""
    for component in COMPONENTS:
        route, parent = (
            context.base.get(Ref(*kind, service.namespace, service.object_name(component)))
            for kind in (KNATIVE_ROUTE, KNATIVE_SERVICE)
        )
        is_pinned = route_pins.is_pinned(route) if route else route_pins.get_stable(parent or {})
        if is_pinned:
            return component
    return ""


def _check_pin(
    service: InferenceService, component: str, context: KServeContext
) -> Iterator[Finding]:
    stored = context.base.get(service.ref) or service.raw
    progress = rollouts.read_progress(stored)
    if ROLLOUTS not in _list_parts(service.namespace, context):
        command = shlex.join(("ingressctl", "release-rollouts", "-n", service.namespace))
        remedy = f"to hand the traffic back to KServe, run: {command}"
    elif rollouts.PLAN_ANNOTATION in annotations_of(stored) or (progress and progress.is_accepted):
        return
    else:
        remedy = "add the plan again, or replace the model that it has not accepted"
    yield Finding.of(
        codes.SERVICE_STRANDED,
        service.ref,
        path=f"spec.{component}",
        component=component,
        percent=0,
        cause="its Route is pinned",
        remedy=remedy,
    )


def _is_stranded(service: InferenceService, component: str, context: KServeContext) -> bool:
    """Return whether the held component has lost its plan, or no controller runs that plan."""
    if context.get_mode(service) != "Knative":
        return False
    plan = rollouts.read_plan(service.raw)
    is_planned = plan is not None and component == plan.component
    return not (is_planned and _list_parts(service.namespace, context))


def _list_parts(namespace: str, context: KServeContext) -> set[str]:
    """Return the parts of --write that run plans in a namespace.

    The cluster's Deployments are better evidence than the flags, if the user may list them.
    """
    settings, installation = context.settings, context.installation
    if installation is None or DEPLOYMENT not in settings.listed:
        flags = {
            ROLLOUTS: settings.controller.drives_revisions,
            WORKLOADS: settings.manages_workloads,
        }
        return {part for part, is_on in flags.items() if is_on}
    parts = (WORKLOADS,) if settings.has_released_plans else (ROLLOUTS, WORKLOADS)
    return {
        part
        for controller in installation.controllers
        if not controller.namespaces or namespace in controller.namespaces
        for part in parts
        if controller.features >= {WRITES, part}
    }


def _suggest_release(service: InferenceService, component: str) -> str:
    """Return the commands that safely remove a leftover `canaryTrafficPercent`.

    Removing the field promotes the latest ready revision, which may be a rejected one.
    """
    patch = json.dumps({"spec": {component: {PERCENT_FIELD: None}}}, separators=(",", ":"))
    namespace = ("-n", service.namespace)
    release = shlex.join(
        ("kubectl", "patch", "isvc", service.name, *namespace, "--type=merge", "-p", patch)
    )
    status = get_mapping(service.status, "components", component)
    stable, latest = get_text(status, STABLE_FIELD), get_text(status, "latestCreatedRevision")
    if stable in ("", latest):
        return f"to let KServe promote new models again, run: {release}"
    name = service.object_name(component)
    following = names.build_revision_name(name, names.find_last_generation(name, [latest]) + 1)
    is_ready = f"--for=jsonpath={{.status.components.{component}.latestReadyRevision}}={following}"
    wait = shlex.join(
        ("kubectl", "wait", "isvc", service.name, *namespace, is_ready, "--timeout=1h")
    )
    followers = "".join(
        f"The {other} is at 0% too; if it changed with the model, release both in one patch. "
        for other in COMPONENTS
        if other != component and rollout_holds.get_percent(service.raw, other) == 0
    )
    return followers + (
        f"{latest} was never promoted, and may have a rejected model. If it is ready and should "
        f"serve, run only the patch. Otherwise restore the model of {stable} with kubectl apply, "
        f"not replace, and then run: {wait} && {release}"
    )
