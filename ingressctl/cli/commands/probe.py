"""``ingressctl probe``: ask the gateways, and compare their responses with the routes."""

import asyncio
import gc
import math
from collections.abc import Sequence
from functools import partial
from typing import Annotated, Literal, NamedTuple

import typer

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.cli import command_state, diagnostics, gateway_flags, options, targets
from ingressctl.cli.commands import check
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import progress
from ingressctl.cli.output.console import Printer
from ingressctl.cli.parsing import name_completion
from ingressctl.cli.probing import gateway_state, report, split_samples
from ingressctl.cluster import probing
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.probe import probes, unpublished, urls, verdicts
from ingressctl.plan.probe.addresses import GivenOrigin
from ingressctl.plan.probe.causes import Causes
from ingressctl.plan.probe.observations import Observation
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.traffic import backend_owners


class _Job(NamedTuple):
    """The validated flags that say where and how to send the requests."""

    given: Sequence[GivenOrigin]
    sending: probing.Options
    base: options.BaselineFlags
    checks_dns: bool


@options.command
def command(
    *,
    target: Annotated[
        str,
        typer.Argument(
            metavar="[NAME]",
            autocompletion=name_completion.complete_services,
            help="A service, or KIND/NAME [default: those in the files, or else all].",
            show_default=False,
        ),
    ] = "",
    gateway: gateway_flags.GatewayFlags,
    dns: Annotated[
        bool, typer.Option("--dns", help="Also check that each host resolves to its gateways.")
    ] = False,
    wake: Annotated[
        bool,
        typer.Option("--wake", help="Let requests reach the model, even if it is scaled to zero."),
    ] = False,
    rate: Annotated[
        float,
        typer.Option("--rate", metavar="N", help="Most requests per second to a gateway's port."),
    ] = 200,
    output_format: Annotated[Literal["text", "json"], options.OUTPUT_FORMAT] = "text",
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    exit_flags: options.ExitFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Send a GET request to each URL, and check the response.

    Published URLs must answer, private hosts must be closed, protected ones must refuse, and all
    addresses of a host must agree. KServe's own runtimes must also confirm the model. In Knative
    mode, Knative answers in the model's place unless you pass --wake.

    Each request is an anonymous GET, for which KServe's runtimes run no inference. A custom
    container decides that itself. Redirects are not followed, and no proxy is used.

    Exits with 1 if a finding reaches the --fail-on level or a gateway cannot be reached, and with
    2 if the input is missing or unreadable.

    Examples:
      ingressctl probe                           # needs a kubeconfig
      ingressctl probe iris -n demo --dns --cacert ca.pem
      ingressctl probe -f model.yaml --provider envoy --gateway 127.0.0.1:8080
    """
    with diagnostics.handle_errors(output_flags) as printer:
        sending = _parse_sending(gateway, rate, wakes=wake)
        diagnostics.parse_ignores(exit_flags)
        job = _Job(gateway.parse_origins(), sending, base, checks_dns=dns)
        context = command_context.build_whole(
            input_flags, reconcile_flags, provider_flags, base, printer
        )
        check.require_permission(context)
        state = command_state.predict(context)
        failed = diagnostics.report_failures(state, context, printer, exit_flags)
        reader = context.read(state.snapshot)
        selected = _select(target, input_flags.namespace, context, reader)
        results, found = _probe(job, selected, state, context, quiet=printer.quiet)
        gc.collect()  # the route tables are cyclic, and the report can use their memory

        reported = diagnostics.prepare_findings(found, context, exit_flags)
        _report_limits(selected, reader, printer)
        if output_format == "json":
            printer.print_json(report.to_json(results, reported))
        else:
            printer.print_lines(report.format_lines(results, reported, printer.paint))
        diagnostics.exit_command(failed=failed, findings=reported, exit_flags=exit_flags)


def _parse_sending(
    gateway: gateway_flags.GatewayFlags, rate: float, *, wakes: bool
) -> probing.Options:
    """Return the options for the requests. Raises CommandError."""
    if not 0 < rate < math.inf:
        raise CommandError.of("--rate is not a positive number", "use one such as 10 or 0.5")
    tls = gateway_flags.load_authorities(gateway.cacert)
    return probing.Options(rate, gateway.parse_seconds(), tls, wakes)


def _probe(
    job: _Job, selected: set[Ref], state: EffectiveState, context: CommandContext, *, quiet: bool
) -> tuple[list[verdicts.Result], list[Finding]]:
    """Send the requests for the services, and judge the responses. Raises CommandError."""
    with progress.Progress("Planning the requests", quiet=quiet) as display:
        if_public = unpublished.find_urls(selected, context.read(state.snapshot), context.now)
        tables, routing, discovery = gateway_state.load(state, context, job.given)
        planner = probes.Planner(routing, discovery, if_public, wakes=job.sending.wakes)
        plan, observed = _observe(job, planner, selected, context)
        display.step = "Looking for causes"
        causes = Causes(tables, context.now, partial(check.list_findings, context))
        results = verdicts.judge(plan, observed, causes, tables.reader)
        found = [*plan.skipped, *verdicts.list_findings(results)]
        if job.checks_dns:
            display.step = "Looking up the hosts"
            found += _check_dns(plan, job.sending.response_seconds)
    return results, found


def _observe(
    job: _Job, planner: probes.Planner, selected: set[Ref], context: CommandContext
) -> tuple[probes.Plan, list[Observation]]:
    """Probe each URL, and then the tag headers and the splits that its response allows."""
    plan = planner.build(selected, job.given)
    gateway_state.check_names(job.given, plan.discovered)
    observed = _send(plan.probes, job.sending)
    tagged = planner.list_tag_headers(plan.probes, [item.variant for item in observed])
    observed += _send(tagged, job.sending)
    plan = replace(plan, probes=(*plan.probes, *tagged))
    return plan, split_samples.add_counts(plan.probes, observed, context, job.base, job.sending)


def _report_limits(selected: set[Ref], reader: Reader, printer: Printer) -> None:
    """Report what a result without findings does not show."""
    if not selected:
        printer.warn("warning: there is no service to probe")
    with_canaries = (
        ref for ref in selected if list_items(get_spec(reader.get(ref) or {}), "canary")
    )
    if ref := min(with_canaries, default=None):
        printer.info(
            "notice: probe cannot see callers in the cluster, such as one that keeps an old "
            "connection to a version; count their requests with ingressctl canary "
            f"{ref.name} status --measure -n {ref.namespace}"
        )


def _select(target: str, namespace: str, context: CommandContext, reader: Reader) -> set[Ref]:
    """Return the named service, or those in the files, or those in the namespace, or all."""
    services = set(map(ref_of, urls.list_services(reader)))
    if target:
        obj = targets.find_object(target, context, reader.snapshot, namespace=namespace)
        root = backend_owners.find_root(ref_of(obj), reader)
        if root not in services:
            cause = f"{root} is stopped, or is not a kind that has a URL"
            raise CommandError.of(cause, "name a running service, or omit the name")
        return {root}
    in_files = services.intersection(item.ref for item in context.overlay.inputs)
    return in_files or {ref for ref in services if namespace in ("", ref.namespace)}


def _send(planned: Sequence[probes.Probe], sending: probing.Options) -> list[Observation]:
    total = sum(bool(probe.origin) for probe in planned)
    bar = progress.track("Probing", range(total), total)
    gc.enable()  # each connection leaves reference cycles
    return probing.run(probing.send_all(planned, sending, partial(next, bar)))


def _check_dns(plan: probes.Plan, seconds: float) -> list[Finding]:
    hosts = {probe.url.host for probe in plan.probes if probe.is_required}
    hosts.update(probe.address.host for probe in plan.probes)
    hosts.update(address.host for address in plan.discovered)
    resolved = asyncio.run(probing.resolve(hosts - {""}, seconds))
    return list(verdicts.check_dns(plan, resolved))
