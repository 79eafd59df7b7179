"""Run `canary compare` from its flags to its result."""

from __future__ import annotations

import asyncio
import math
import re
import tempfile
from collections.abc import Callable, Sequence
from fractions import Fraction
from typing import NamedTuple
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.cli import exit_status, options
from ingressctl.cli.canary.compare import client, report, sides
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.identity import IdentityCheck
from ingressctl.cli.canary.compare.replay import Replay
from ingressctl.cli.canary.compare.request_file import RequestFile
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.canary.compare.summary import Summary
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.output.console import Printer
from ingressctl.plan.describe.inspector import Description
from ingressctl.sources import registry

DEFAULT_TIMEOUT_SECONDS = 3600.0


class Selection(NamedTuple):
    """How to load the service, and the variants and the component that the user named."""

    load: Callable[[Printer], Target]
    names: Sequence[str]
    component: str


def run(
    selection: Selection, flags: CompareFlags, seconds: float, output_format: str, printer: Printer
) -> int:
    """Compare two versions, print the result and return the exit code. Raises CommandError."""
    _check_usage(selection, flags)
    required = _parse_agreement(flags.min_agreement)
    with tempfile.TemporaryFile() as bodies, tempfile.TemporaryFile("w+") as differences:
        # 1. Validate all input before anything is sent.
        summary = Summary(differences, flags.tolerance, client.parse_headers(flags))
        requests = RequestFile(bodies, allows_streams=flags.status_only)
        requests.load(flags.data)
        # 2. Find the two versions.
        target = sides.assume_up(selection.load(printer))
        state, on_cluster = target.reconcile(printer), target.context.on_cluster
        if on_cluster and target.context.overlay.inputs:
            raise CommandError.of("compare calls what is deployed, not the files", "omit -f")
        pair = sides.select(target, state, selection.names, selection.component)
        endpoints = [
            client.build_endpoint(
                side.route, _list_paths(target, side, state, flags), flags, on_cluster=on_cluster
            )
            for side in pair
        ]
        if pair[0].component == "predictor" and state.obj["spec"].get("transformer"):
            printer.info("notice: the requests bypass the transformer, and go to the predictor")
        # 3. Send the requests.
        identities = IdentityCheck(pair, on_cluster=on_cluster)
        replay = Replay(endpoints, identities, summary, flags)
        interruption = asyncio.run(replay.run(requests, seconds, printer))
        result = report.Result(
            target.ref, identities.list_observed(), summary, requests.count, required, interruption
        )
        # 4. A pass counts only if the tags led to the same models throughout.
        if on_cluster and not result.failure:
            _require_unchanged(selection, sides.get_fingerprint(state, pair))
        report.print_result(result, output_format, printer)
    if flags.gateway:
        for cause in report.explain_private_hosts(result):
            printer.warn(f"{printer.paint_stderr('yellow', 'warning:')} {cause}")
    if interruption:
        return exit_status.NOT_READY
    return exit_status.CHANGES_OR_FINDINGS if result.failure else exit_status.OK


def _check_usage(selection: Selection, flags: CompareFlags) -> None:
    if not flags.data:
        raise CommandError.of("compare needs requests", "add -d @requests.jsonl")
    if len(selection.names) > 2:
        raise CommandError.of("compare takes at most two variants", "quote each value of -H and -d")
    if not math.isfinite(flags.tolerance):
        raise CommandError.of("--tolerance is not a finite number", "use one such as 0.001")
    if flags.path and not flags.path.startswith("/"):
        raise CommandError.of("--path does not start with /", "use one such as /v1/completions")


def _parse_agreement(text: str) -> Fraction:
    """Parse a percentage. A bare 0.99 is refused, because as 0.99% it would pass most canaries."""
    if re.fullmatch(r"[0-9]{1,3}(\.[0-9]{1,9})?%?", text):
        percent = Fraction(text.removesuffix("%"))
        is_ambiguous = 0 < percent <= 1 and not text.endswith("%")
        if percent <= FULL_PERCENT and not is_ambiguous:
            return percent
    raise CommandError.of(f"invalid --min-agreement {text!r}", "use a percentage such as 99.5%")


def _list_paths(
    target: Target, side: Side, state: Description, flags: CompareFlags
) -> dict[str, str]:
    """Return the path for each request format, and under "" the one for any other."""
    url = urlsplit(get_text(state.obj, "status", "url"))
    prefix = url.path.rstrip("/") if url.netloc == side.route.host else ""
    if flags.path:
        return {"": prefix + flags.path}
    if side.route.grpc_method:
        raise CommandError.of(
            f"{state.ref} serves gRPC, and compare sends JSON", "if it has a REST API, pass --path"
        )
    list_known = registry.BY_KIND[state.ref.group_kind].list_api_paths
    known = list_known(state.obj, side.component, target.read()) if list_known else {}
    paths = {api: prefix + path for api, path in known.items()}
    return {"": side.route.path or paths.get("v1", "/"), **paths}


def _require_unchanged(selection: Selection, fingerprint: tuple[object, ...]) -> None:
    target = selection.load(Printer(options.OutputFlags(quiet=True)))
    state = target.describe(target.context.overlay.snapshot)
    pair = sides.select(target, state, selection.names, selection.component)
    if sides.get_fingerprint(state, pair) != fingerprint:
        raise CommandError.of(
            f"{target.ref} got another model during the comparison", "run the command again"
        )
