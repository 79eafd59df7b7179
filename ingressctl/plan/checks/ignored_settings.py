"""Find the annotations, labels and settings in the input that have no effect on its routes."""

from __future__ import annotations

from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.plan.checks import runner
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.sources import registry

CODES = frozenset(
    (
        *("IC1103", "IC1104", "IC1105", "IC1106", "IC1303", "IC4301"),  # configuration
        *("IC1110", "IC1111"),  # visibility
        *("IC1201", "IC1601"),  # deployment mode
        *("IC3201", "IC3202", "IC3203", "IC3205", "IC3231", "IC7201"),  # canaries and tags
        *("IC5006", "IC5601"),  # gateway selection
    )
)


def find(simulation: Simulation, overlaid: Overlay, settings: Settings) -> tuple[Finding, ...]:
    """Return the findings that explain why the routes differ from what the input asks for."""
    inputs = {item.ref for item in overlaid.inputs}
    context = runner.build_context(simulation, base=overlaid.world, settings=settings)
    found = (
        *(item for step in simulation.steps for item in step.findings),
        *(item for check in registry.CHECKS for item in check(context)),
    )
    return tuple(item for item in found if item.code in CODES and not inputs.isdisjoint(item.refs))
