"""Select the findings of `check` that every other command prints too: those about settings.

A setting is anything that a user wrote in an input object or in a ConfigMap. No list of codes
decides what is selected, so a new check reaches all commands.
"""

from collections.abc import Container, Iterable

from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import mode_settings, runner
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate.engine import Simulation


def find(
    simulation: Simulation | None, overlaid: Overlay, settings: Settings
) -> tuple[Finding, ...]:
    """Return the broken and ignored settings. Without a simulation, only those of ConfigMaps."""
    written = overlaid.snapshot
    if simulation is None:
        written = Snapshot.of(written.list(CONFIG_MAP))
        simulation = Simulation(written, (), 0, written)
    inputs = {item.ref for item in overlaid.inputs}
    context = runner.build_context(simulation, base=written, settings=settings)
    found = (
        *(item for step in simulation.steps for item in step.findings),
        *runner.check_settings(context),
        *mode_settings.find(overlaid, simulation, settings),
    )
    selected = (item for item in found if is_notable(item) and _has_subject(item, inputs))
    return tuple(dict.fromkeys(selected))


def is_notable(finding: Finding) -> bool:
    """Return whether a finding is a problem, or a note on a field that the user can edit."""
    if finding.code == codes.KNATIVE_SPLIT_CHANGES:  # it only restates the split that is shown
        return False
    # Each request that a command prints for a tag already says whether a caller loses the tag.
    is_note = bool(finding.path) and finding.code != codes.TAG_NOT_FORWARDED
    return findings.is_warning_or_error(finding) or is_note


def has_failure(found: Iterable[Finding]) -> bool:
    """Return whether an input gets no route, although ingressctl's own reconcile succeeded."""
    return any(item.code == codes.KNATIVE_CANNOT_ROUTE for item in found)


def _has_subject(finding: Finding, inputs: Container[Ref]) -> bool:
    """Return whether a finding concerns an input, or is a warning or error about a ConfigMap.

    A stored ConfigMap counts too, because it applies to every input.
    """
    if any(ref in inputs for ref in finding.refs):
        return True
    is_about_config = any(ref.group_kind == CONFIG_MAP for ref in finding.refs[:1])
    return is_about_config and findings.is_warning_or_error(finding)
