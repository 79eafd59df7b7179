"""Report services whose latest revision is held back for a rollout plan that nothing runs."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative import names
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollout_holds import PERCENT_FIELD, STABLE_FIELD
from ingressctl.api.refs import uid_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.permissions import ROLLOUTS, WORKLOADS, WRITES
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext


def check(context: KServeContext) -> Iterator[Finding]:
    """Check the services that a cluster stores. A manifest has no hold."""
    for service in context.services:
        component = rollout_holds.find_held_component(service.raw) if uid_of(service.raw) else ""
        if component and _is_stranded(service, component, context):
            yield Finding.of(
                codes.SERVICE_STRANDED,
                service.ref,
                path=f"spec.{component}.{PERCENT_FIELD}",
                component=component,
                percent=rollout_holds.get_percent(service.raw, component),
                remedy=_suggest_release(service, component),
            )


def _is_stranded(service: InferenceService, component: str, context: KServeContext) -> bool:
    """Return whether the held component has lost its plan, or no controller runs that plan."""
    if context.get_mode(service) != "Knative":
        return False
    plan = rollouts.read_plan(service.raw)
    is_planned = plan is not None and component == plan.component
    return not (is_planned and _runs_plans(service.namespace, context))


def _runs_plans(namespace: str, context: KServeContext) -> bool:
    """The cluster's Deployments are better evidence than the flags, if the user may list them."""
    settings, installation = context.settings, context.installation
    if installation is None or DEPLOYMENT not in settings.listed:
        return settings.controller.drives_revisions or settings.manages_workloads
    return any(
        WRITES in controller.features and not controller.features.isdisjoint((ROLLOUTS, WORKLOADS))
        for controller in installation.controllers
        if not controller.namespaces or namespace in controller.namespaces
    )


def _suggest_release(service: InferenceService, component: str) -> str:
    """Removing the field promotes the latest ready revision, which may be a rejected one."""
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
    return (
        f"{latest} was never promoted, and may have a rejected model. If it is ready and should "
        f"serve, run only the patch. Otherwise restore the model of {stable} with kubectl apply, "
        f"not replace, and then run: {wait} && {release}"
    )
