"""Report a change of KServe's default mode that also moves running services."""

from collections.abc import Iterator

from ingressctl.api.kserve import inferenceservices, modes
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.finding_codes import codes
from ingressctl.plan.simulate.engine import Simulation


def check(before: Simulation, after: Simulation, settings: Settings) -> Iterator[Finding]:
    """Report the running services that an old release of KServe moves to the other mode."""
    if settings.controller.has(Feature.RECORDED_MODE):
        return
    old = _map_modes(before)
    for ref, mode in _map_modes(after).items():
        if old.get(ref, mode) != mode:
            yield Finding.of(codes.RUNNING_SERVICE_CHANGES_MODE, ref, old=old[ref], new=mode)


def _map_modes(simulation: Simulation) -> dict[Ref, str]:
    """Return each service's mode, under the name that the old releases accept."""
    return {
        step.ref: modes.OLD_BY_NEW.get(mode, mode)
        for step in simulation.steps
        if step.ref.group_kind == inferenceservices.KIND
        and (mode := modes.read_recorded(step.outcome.status))
    }
