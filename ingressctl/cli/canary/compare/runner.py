"""Run `canary compare` from its flags to its result."""

import asyncio
import gc
import signal
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import AbstractAsyncContextManager, AbstractContextManager, suppress
from typing import NamedTuple

from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.listing import Listing, list_secrets
from ingressctl.api.comparison.requests import describe_skipped
from ingressctl.api.comparison.tally import Tally
from ingressctl.api.comparison.verdict import Result
from ingressctl.cli import exit_status, options, process_setup
from ingressctl.cli.canary.compare import advice, connection, endpoints, old_pods, report, sides
from ingressctl.cli.canary.compare.difference_log import DifferenceLog
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.identity import IdentityCheck
from ingressctl.cli.canary.compare.report import Report
from ingressctl.cli.canary.compare.request_file import RequestFile
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.output.console import Printer, SilentPrinter, pluralize
from ingressctl.cluster.rollouts.comparison import answering_pods
from ingressctl.cluster.rollouts.comparison.replay import Bounds, Replay
from ingressctl.cluster.rollouts.comparison.sender import Sender
from ingressctl.cluster.rollouts.comparison.worker import Worker
from ingressctl.plan.describe.inspector import Description

PROGRESS_SECONDS = 5.0
DEFAULT_TIMEOUT_SECONDS = 3600.0
MAX_START_SECONDS = 600.0


class Selection(NamedTuple):
    """The loader of the service, and the variants and the component that the user named."""

    load: Callable[[Printer], Target]
    names: Sequence[str]
    component: str
    base: options.BaselineFlags


class _Job(NamedTuple):
    """The validated input of a comparison."""

    requests: RequestFile
    log: DifferenceLog
    criteria: Criteria
    bounds: Bounds
    response_seconds: float | None


def run(
    selection: Selection, flags: CompareFlags, seconds: float, output_format: str, printer: Printer
) -> int:
    """Compare two versions, print the result and return the exit code. Raises CommandError."""
    flags.check()
    if len(selection.names) > 2:
        raise CommandError.of("compare takes at most two variants", "quote each value of -H and -d")
    with (
        tempfile.TemporaryFile() as bodies,
        tempfile.TemporaryFile("w+") as differences,
        tempfile.TemporaryFile() as differing_bodies,
    ):
        secrets = list_secrets(endpoints.parse_headers(flags))
        listing = Listing({}, secrets, report.MAX_LISTED if output_format == "text" else None)
        job = _Job(
            RequestFile(bodies),
            DifferenceLog(differences, differing_bodies if flags.save_differing else None, listing),
            flags.parse_criteria(),
            Bounds(flags.concurrency, flags.rate or 0, seconds),
            cluster_reader.parse_duration(flags.response_timeout, "--response-timeout"),
        )
        job.requests.load(flags.data, allows_streams=flags.status_only)
        if notice := describe_skipped(job.requests.unusable):
            printer.info(f"notice: {notice}")
        if flags.save_differing:
            job.requests.check_destination(flags.save_differing)
        return _compare(selection, job, flags, output_format, printer)


def _compare(
    selection: Selection, job: _Job, flags: CompareFlags, output_format: str, printer: Printer
) -> int:
    target = sides.assume_up(selection.load(printer))
    state, on_cluster = target.reconcile(printer), target.context.on_cluster
    if on_cluster and target.context.overlay.inputs:
        raise CommandError.of("compare calls what is deployed, not the files", "omit -f")
    target, state, pair = _select_started(selection, target, state, job.bounds.seconds, printer)
    pair = connection.choose(target, state, pair, flags, printer)
    addresses = [endpoints.build(target, side, state, flags) for side in pair]
    if advice.bypasses_transformer(state, pair[0]):
        printer.warn("notice: the requests bypass the transformer, and go to the predictor")
    if skipped := job.requests.select_component(pair[0].receiver):
        printer.info(f"notice: skipped {pluralize(skipped, 'request')} of other components")
    services = [side.backend for side in pair if not side.is_revision]
    old_pods.wait(target, services, selection.base, job.bounds.seconds, printer)

    gc.freeze()  # so that no collection, which would count as latency, scans the manifests
    gc.enable()
    try:
        opened = connection.open_sender(addresses, selection.base, job.response_seconds)
        result = asyncio.run(_replay(job, state, pair, opened, printer, on_cluster=on_cluster))
    finally:
        gc.unfreeze()

    # A pass counts only if the tags led to the same models throughout.
    if on_cluster and result.verdict.result is Result.PASSED:
        _require_unchanged(selection, sides.get_fingerprint(state, pair))
    first, expects_up = next(iter(job.requests)), not (on_cluster or flags.gateway)
    problem = advice.explain_setup(result, state, addresses[0], first, expects_up=expects_up)
    try:
        if not problem or any(side.has_responded for side in result.tally.sides):
            report.print_report(result, output_format, printer)
        for warning in advice.list_warnings(result, flags):
            printer.warn(f"{printer.paint_stderr('yellow', 'warning:')} {warning}")
    finally:  # also if the reader of the report has left
        if flags.save_differing and not problem:
            count = job.log.save_requests(flags.save_differing)
            printer.info(f"saved {pluralize(count, 'request')} to {flags.save_differing}")
    if problem:
        raise CommandError([problem])
    if result.tally.interruption:
        return exit_status.NOT_READY
    codes = {Result.PASSED: exit_status.OK, Result.INCONCLUSIVE: exit_status.ERROR}
    return codes.get(result.verdict.result, exit_status.CHANGES_OR_FINDINGS)


def _select_started(
    selection: Selection, target: Target, state: Description, seconds: float, printer: Printer
) -> tuple[Target, Description, tuple[Side, Side]]:
    """Wait while the canary starts, as `wait` does not for one at 0% that has no tag."""
    deadline, reported = time.monotonic() + min(seconds, MAX_START_SECONDS), ""
    while True:
        try:
            return target, state, sides.select(target, state, selection.names, selection.component)
        except sides.StartingError as error:
            if time.monotonic() >= deadline:
                raise
            if str(error) != reported:
                printer.info(f"notice: {error}; waiting for its pods")
            reported = str(error)
        time.sleep(answering_pods.POLL_SECONDS)
        target, state = _reload(selection)


def _reload(selection: Selection) -> tuple[Target, Description]:
    target = selection.load(SilentPrinter())
    return target, target.describe(target.context.overlay.snapshot)


async def _replay(
    job: _Job,
    state: Description,
    pair: tuple[Side, Side],
    opened: AbstractAsyncContextManager[Sender],
    printer: Printer,
    *,
    on_cluster: bool,
) -> Report:
    async with opened as sender, Worker() as worker:
        identities = IdentityCheck(sender, pair, on_cluster=on_cluster)
        replay = Replay(identities.send, job.criteria, job.bounds, worker, job.log)
        progress = asyncio.create_task(_report_progress(replay.tally, printer))
        try:
            with _stop_on_signals(replay):
                verdict = await replay.run(job.requests, job.requests.count)
        finally:
            progress.cancel()
    if replay.pacer.waits:
        repeated = pluralize(replay.pacer.waits, "request")
        with suppress(BrokenPipeError):  # the results have yet to be saved
            printer.info(
                f"notice: repeated {repeated} after a wait; --rate stays below a rate limit"
            )
    observed = identities.list_observed()
    return Report(state.ref, observed, job.criteria, replay.tally, verdict, job.log)


def _stop_on_signals(replay: Replay) -> AbstractContextManager[None]:
    loop = asyncio.get_running_loop()

    def stop(number: int) -> None:
        loop.call_soon_threadsafe(replay.stop, f"it received {signal.Signals(number).name}")

    return process_setup.handle_signals((signal.SIGINT, *process_setup.TERMINATION_SIGNALS), stop)


async def _report_progress(tally: Tally, printer: Printer) -> None:
    while True:
        await asyncio.sleep(PROGRESS_SECONDS)
        printer.info(f"compared {tally.compared} of {tally.requests}; {tally.agreeing} agree")


def _require_unchanged(selection: Selection, fingerprint: tuple[object, ...]) -> None:
    target, state = _reload(selection)
    pair = sides.select(target, state, selection.names, selection.component)
    if sides.get_fingerprint(state, pair) != fingerprint:
        raise CommandError.of(
            f"{target.ref} got another model during the comparison", "run the command again"
        )
