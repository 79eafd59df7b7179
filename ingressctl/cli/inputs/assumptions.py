"""State what a prediction assumes about a cluster that the input does not fully describe."""

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.cli.inputs.controller_setup import Layer
from ingressctl.cli.output.console import Printer
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import INFERENCE_SERVICE
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import effective_mode
from ingressctl.plan.installation import kserve_differences
from ingressctl.plan.manifests.overlay import Overlay

KSERVE_ROUTE_SETUPS = ("kserve", "rollouts")
"""The values of --setup in which KServe writes the routes."""
_MAX_NAMES = 3


def report_domain(reader: Reader, printer: Printer) -> None:
    """Add Knative's domain to the set-up line, if it is assumed for the hosts of a new service."""
    if not knative_hosts.is_domain_assumed(reader):
        return
    refs = (ref for ref in reader.settings.fresh if ref.group_kind == INFERENCE_SERVICE)
    services = filter(None, map(reader.snapshot.get, refs))
    if any(effective_mode.resolve(obj, reader) != "Standard" for obj in services):
        domain = knative_hosts.ASSUMED_DOMAIN
        printer.setup_line.assume(f"the domain {domain} (ConfigMap config-domain not found)")


def report_writers(overlaid: Overlay, printer: Printer) -> None:
    """Add to the set-up line that a dump does not show which fields an apply would keep."""
    stored = (item.before for item in overlaid.inputs if item.manifest is not None)
    if any(obj and not managed_fields.list_entries(obj) for obj in stored):
        printer.setup_line.assume("no other writers (take the dump with --show-managed-fields)")


def report_default_setup(reader: Reader, overlaid: Overlay, printer: Printer) -> None:
    """Name what the default set-up predicts differently from KServe alone, which most users run."""
    if names := kserve_differences.list_names(reader, overlaid.base):
        printer.info(f"notice: {_describe(names)} differently on KServe alone; see --setup kserve")


def report_served_routes(
    command: str, reader: Reader, overlaid: Overlay, project: Layer, printer: Printer
) -> None:
    """Name what a command that always uses ingressctl's routes does differently from KServe."""
    declared = project.values.get("setup")
    if declared not in KSERVE_ROUTE_SETUPS and project.describes_controller:
        return
    names = kserve_differences.list_names(reader, overlaid.base)
    text = f"notice: {command} serves ingressctl's routes"
    if declared:
        text += f", although {project.source} declares KServe's"
    if names:
        printer.info(f"{text}; {_describe(names)} differently on KServe alone")
    elif declared:
        printer.info(f"{text}; defaults such as retries differ on KServe alone")


def _describe(names: list[str]) -> str:
    return f"{format_list(names, _MAX_NAMES)} {'work' if names[1:] else 'works'}"
