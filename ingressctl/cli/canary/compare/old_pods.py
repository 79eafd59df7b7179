"""Wait until no terminating pod of an earlier model can answer for a variant."""

import time
from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Ref
from ingressctl.cli import options
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.output.console import Printer
from ingressctl.cluster.rollouts.comparison import answering_pods
from ingressctl.core.kinds import SERVICE
from ingressctl.extensions.serving.resources import POD


def wait(
    target: Target,
    services: Sequence[str],
    base: options.BaselineFlags,
    seconds: float,
    printer: Printer,
) -> None:
    """Return once each Service has the pods of one template. Raises CommandError."""
    if not (services and target.context.on_cluster):
        return
    deadline, reported = time.monotonic() + seconds, ""
    while name := next(_iter_old_pods(target, services, base, printer), ""):
        problem = f"pod {name} could answer with another model"
        if time.monotonic() >= deadline:
            raise CommandError.of(f"{target.ref}: {problem}", "wait until it has terminated")
        if name != reported:
            printer.info(f"notice: {problem}; waiting for it to terminate")
        reported = name
        time.sleep(answering_pods.POLL_SECONDS)


def _iter_old_pods(
    target: Target, services: Sequence[str], base: options.BaselineFlags, printer: Printer
) -> Iterator[str]:
    namespace = target.ref.namespace
    context = command_context.add_cluster_objects(target.context, (POD,), namespace, base, printer)
    reader = context.read(context.overlay.snapshot)
    for service in services:
        selector = get_mapping(reader.get(Ref(*SERVICE, namespace, service)), "spec", "selector")
        selected = reader.list(POD.identity, namespace, selector) if selector else ()
        pods = list(filter(answering_pods.may_answer, selected))
        if name := answering_pods.find_other_pod(pods, answering_pods.find_current_template(pods)):
            yield name
