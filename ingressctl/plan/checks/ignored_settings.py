"""Find the annotations, labels and settings in the input that have no effect on its routes."""

from __future__ import annotations

from ingressctl.core import losses
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import runner
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.sources import registry

CODES = frozenset(
    (
        # configuration
        codes.UNKNOWN_CONFIG_KEY,
        codes.SETTING_IN_EXAMPLE,
        codes.CONFIG_KEY_WRONG_CASE,
        codes.SETTING_PARTLY_IGNORED,
        codes.CONFIG_KEY_IGNORED,
        codes.PATH_TEMPLATE_IGNORED,
        # visibility
        codes.UNRECOGNIZED_VISIBILITY_LABEL,
        codes.VISIBILITY_LABEL_FOR_OTHER_MODE,
        # deployment mode
        codes.UNKNOWN_DEPLOYMENT_MODE,
        codes.DEPLOYMENT_MODE_CANNOT_CHANGE,
        # canaries and tags
        codes.TAG_HOST_TOO_LONG,
        codes.CANARY_PERCENT_IGNORED,
        codes.CANARY_BEFORE_FIRST_ROLLOUT,
        codes.SPEC_CANARY_IGNORED,
        codes.TAG_ROUTING_IGNORED,
        codes.IN_CLUSTER_SPLIT_UNAVAILABLE,
        codes.ROLLOUT_PLAN_IGNORED,
        # gateway selection
        codes.GATEWAY_NOT_CONFIGURED,
        codes.LOCAL_GATEWAY_NOT_CONFIGURED,
        codes.ROUTE_WITHOUT_GATEWAY,
        codes.INGRESS_CLASS_ANNOTATION_IGNORED,
    )
)


def find(simulation: Simulation, overlaid: Overlay, settings: Settings) -> tuple[Finding, ...]:
    """Return the findings that explain why the routes differ from what the input asks for."""
    inputs = {item.ref for item in overlaid.inputs}
    context = runner.build_context(simulation, base=overlaid.snapshot, settings=settings)
    found = (
        *(item for step in simulation.steps for item in step.findings),
        *(item for check in registry.CHECKS for item in check(context)),
    )
    ignored = (item for item in found if item.code in CODES or losses.has_lost_split(item))
    return tuple(item for item in ignored if not inputs.isdisjoint(item.refs))
