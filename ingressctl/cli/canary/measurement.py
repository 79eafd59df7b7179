"""Measure the served shares for `canary status --measure`, and format them."""

import asyncio
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.formats.request_metrics import Usage
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.cli import command_state, exit_status, gateway_flags, options
from ingressctl.cli.canary import status_format
from ingressctl.cli.canary.metrics import Observation
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.output import layout, table_format
from ingressctl.cli.output.console import Printer
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.cli.probing import gateway_state, split_samples
from ingressctl.cluster import model_servers, probing
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.rollouts.request_counts import MetricsError
from ingressctl.core.kinds import SERVICE
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.traffic_splits import TrafficSplit
from ingressctl.plan.probe import probes, served_shares, shares
from ingressctl.plan.probe.served_shares import Sample

_PROBES_PER_SECOND = 100
_TOTAL = "all callers"
_CHECK_CALLERS = (
    "check that each version is ready, and that no caller uses one version's Service or keeps an "
    "old connection to it"
)
_TITLES = ("SOURCE", "BACKEND", "DESIRED", "SERVED", "95% RANGE", "REQUESTS", "RESULT")


class Request(NamedTuple):
    """The duration of a measurement, and the connections to the gateways and the cluster."""

    seconds: float
    gateway: gateway_flags.GatewayFlags
    base: options.BaselineFlags


class Measurement(Record):
    """The samples of a service: in total, at its public addresses, and of its known callers."""

    seconds: float
    totals: Sequence[Sample]
    addresses: Sequence[Sample]
    callers: Sequence[Sample]

    @property
    def samples(self) -> list[Sample]:
        """The totals, the addresses and then the callers."""
        return [*self.totals, *self.addresses, *self.callers]

    def to_observation(self) -> Observation | None:
        """Return the total for the column OBSERVED, if there is one."""
        usage = {name: Usage(count) for item in self.totals for name, count in item.counts.items()}
        return Observation(self.seconds, usage) if usage else None

    def format_lines(self, width: int) -> Iterator[str]:
        """Yield a table of the samples, and what they cannot show."""
        rows = tuple(row for sample in self.samples for row in _format_rows(sample))
        yield from (*table_format.format_lines(TextTable(_TITLES, rows), titles=True), "")
        notes = [f"{sample.source}: {sample.note}" for sample in self.samples if sample.note]
        seen = "are not measured, so one that keeps an old connection cannot be seen"
        if any(sample.total for sample in self.totals):
            seen = (
                "count only in the total, where one that keeps an old connection shows only if it "
                "sends a large part of the requests"
            )
        for note in (*notes, f"Other clients and addresses in the cluster {seen}."):
            yield from layout.wrap(note, width)

    def to_json(self) -> dict[str, Any]:
        """Convert the measurement to JSON values."""
        return {
            "seconds": self.seconds,
            "total": list(map(_sample_to_json, self.totals)),
            "addresses": list(map(_sample_to_json, self.addresses)),
            "callers": list(map(_sample_to_json, self.callers)),
        }


def show(target: Target, request: Request, output_format: str, printer: Printer) -> int:
    """Print the status with a measurement, and return the exit code. Raises CommandError."""
    description = target.reconcile(printer)
    found = _measure(target, description, request)
    observation = found.to_observation()
    if output_format == "text":
        printer.print_lines(status_format.format_status(description, observation))
        printer.print_lines(["", *found.format_lines(status_format.WIDTH)])
    else:
        value = status_format.status_to_json(description, observation)
        printer.print_objects([{**value, "measurement": found.to_json()}], output_format)
    if wrong := [sample.source for sample in found.samples if sample.result == "wrong"]:
        cause = f"{target.ref} is not split as its spec says, for {format_list(wrong, 3)}"
        printer.print_error(Problem(cause, _CHECK_CALLERS))
        return exit_status.CHANGES_OR_FINDINGS
    if not any(sample.total for sample in found.samples):
        raise CommandError.of(f"{target.ref}: no share could be measured", "see the reasons above")
    return exit_status.OK


def _measure(target: Target, description: Description, request: Request) -> Measurement:
    """Probe each public URL, and count the real requests. Raises CommandError."""
    seconds, gateway, base = request
    if not target.context.on_cluster or target.context.overlay.inputs:
        raise CommandError.of("--measure reads what is deployed, not files", "omit -f")
    splits = [split for split in description.splits if len(split.shares) > 1]
    if not splits:
        raise CommandError.of(f"{target.ref} has no canary to measure", "omit --measure")
    addresses = _sample_addresses(target, description, gateway, base)
    kube = cluster_reader.to_kubeconfig_selection(base)
    calls = served_shares.list_callers(description, target.read())

    async def count() -> tuple[list[Sample], list[int | None]]:
        totals = (_count_total(description, split, seconds, kube) for split in splits)
        own = (_count_served(call, description, seconds, kube) for call in calls)
        return await asyncio.gather(asyncio.gather(*totals), asyncio.gather(*own))

    totals, served = asyncio.run(count())
    callers = [
        served_shares.from_caller(call.describe(target.ref), requests, totals[0])
        for call, requests in zip(calls, served, strict=True)
    ]
    return Measurement(seconds, totals, addresses, callers)


async def _count_total(
    description: Description, split: TrafficSplit, seconds: float, kube: KubeOptions
) -> Sample:
    selectors = split_samples.list_selectors(split, description.snapshot)
    try:
        counts = await model_servers.count_requests(kube, split.owner.namespace, selectors, seconds)
    except MetricsError as error:
        return Sample(_TOTAL, split, {}, str(error))
    if not counts.total():
        return Sample(_TOTAL, split, {}, f"no request arrived in {seconds:g}s; raise --window")
    return Sample(_TOTAL, split, counts, served_shares.describe_other_requests(description))


async def _count_served(
    call: Call, description: Description, seconds: float, kube: KubeOptions
) -> int | None:
    """Return the requests that a Standard-mode transformer serves, if it counts them."""
    owner = description.snapshot.get(call.ref)
    if owner is None or call.kind != "transformer":
        return None
    name = InferenceService(owner).object_name("transformer")
    service = description.snapshot.get(Ref(*SERVICE, call.ref.namespace, name))
    if not (selector := get_mapping(service, "spec", "selector")):
        return None
    try:
        counts = await model_servers.count_requests(
            kube, call.ref.namespace, {name: selector}, seconds
        )
    except MetricsError:
        return None
    return counts.total()


def _sample_addresses(
    target: Target,
    description: Description,
    gateway: gateway_flags.GatewayFlags,
    base: options.BaselineFlags,
) -> list[Sample]:
    """Send the requests of `probe` to each URL that clients use without a tag."""
    context, given = target.context, gateway.parse_origins()
    tls = gateway_flags.load_authorities(gateway.cacert)
    sending = probing.Options(_PROBES_PER_SECOND, gateway.parse_seconds(), tls, wakes=False)
    _, routing, discovery = gateway_state.load(command_state.predict(context), context, given)
    planned = [
        replace(probe, min_samples=probes.MAX_SAMPLES) if probe.expected.variants else probe
        for probe in probes.Planner(routing, discovery, {}, wakes=False)
        .build({target.ref}, given)
        .probes
        if probe.is_sampled and not (probe.url.tag or probe.expected.redirects)
    ]
    observed = probing.run(probing.send_all(planned, sending, lambda: None))
    observed = split_samples.add_counts(planned, observed, context, base, sending)
    samples = []
    for probe, seen in zip(planned, observed, strict=True):
        sample = served_shares.from_probe(probe, seen, description)
        if any(other.address != probe.address for other in planned):
            sample = replace(sample, source=f"{sample.source} at {probe.address}")
        samples.append(sample)
    return samples


def _format_rows(sample: Sample) -> Iterator[tuple[str, ...]]:
    if not sample.total:
        yield (sample.source, "-", "-", "-", "-", "-", sample.result)
        return
    source, result = sample.source, str(sample.result)
    for backend, desired in sample.desired.items():
        count = sample.counts.get(backend, 0)
        low, high = shares.estimate_range(count, sample.total)
        served, likely = f"{count / sample.total:.0%}", f"{100 * low:.0f}-{high:.0%}"
        yield (source, backend, f"{100 * desired:g}%", served, likely, str(count), result)
        source = result = ""


def _sample_to_json(sample: Sample) -> dict[str, Any]:
    backends = []
    for backend, desired in sample.desired.items() if sample.total else ():
        count = sample.counts.get(backend, 0)
        likely = shares.estimate_range(count, sample.total)
        backends.append(
            {
                "backend": backend,
                "requests": count,
                "desired": round(100 * desired, 4),
                "served": round(100 * count / sample.total, 1),
                "range": [round(100 * bound, 1) for bound in likely],
            }
        )
    note = sample.note or None
    return {"source": sample.source, "result": sample.result, "note": note, "backends": backends}
