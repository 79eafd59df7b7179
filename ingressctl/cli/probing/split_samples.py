"""Count which variant answers at a URL whose responses do not name it.

KServe's own routes and Envoy Gateway's splits add no header. But a model server's metrics include
the start time of its process. So each pod is asked for that through the API server, and then the
URL is asked for the metrics many times. Such a request runs no inference.
"""

import asyncio
from collections.abc import Sequence
from functools import cache, partial

from ingressctl.api.formats import server_metrics
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import keys
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cluster import model_servers, probing
from ingressctl.cluster.rollouts.request_counts import MetricsError
from ingressctl.core.kinds import SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import owner_chain, traffic_splits
from ingressctl.plan.describe.traffic_splits import TrafficSplit
from ingressctl.plan.probe.observations import Observation, Outcome
from ingressctl.plan.probe.probes import MAX_SAMPLES, Probe


def add_counts(
    probes: Sequence[Probe],
    observed: Sequence[Observation],
    context: CommandContext,
    base: options.BaselineFlags,
    sending: probing.Options,
) -> list[Observation]:
    """Return the observations, with the counts of the variants where those can be found."""
    find_starts = cache(partial(_find_starts, context, base))
    samplers = {
        probe: _to_sampler(probe, starts)
        for probe, seen in zip(probes, observed, strict=True)
        if context.on_cluster and _lacks_counts(probe, seen)
        if (starts := find_starts(probe.url.service))
    }
    sampled = probing.run(probing.send_all(list(samplers.values()), sending, lambda: None))
    counts = {probe: seen.variant_counts for probe, seen in zip(samplers, sampled, strict=True)}
    return [
        replace(seen, variant_counts=counts.get(probe, seen.variant_counts))
        for probe, seen in zip(probes, observed, strict=True)
    ]


def list_selectors(split: TrafficSplit, snapshot: Snapshot) -> model_servers.Selectors:
    """Return the labels of the pods of each backend in a split."""
    return {
        share.backend: {keys.REVISION: share.backend}
        if share.is_revision
        else get_mapping(
            snapshot.get(Ref(*SERVICE, split.owner.namespace, share.backend)), "spec", "selector"
        )
        for share in split.shares
        if share.backend
    }


def _lacks_counts(probe: Probe, seen: Observation) -> bool:
    """Return whether a split is unchecked. In Knative mode, a request would wake a model."""
    is_split = probe.is_sampled and bool(probe.expected.variants) and not probe.url.tag
    is_unnamed = seen.outcome is Outcome.ANSWERED and not (seen.variant_counts or seen.failures)
    return is_split and is_unnamed and probe.url.is_standard


def _find_starts(
    context: CommandContext, base: options.BaselineFlags, ref: Ref
) -> tuple[tuple[str, str], ...]:
    """Return each server's start time with its variant, if that identifies every variant."""
    stored = context.overlay.base
    if (obj := stored.get(ref)) is None:
        return ()
    # Only the backends are needed, not the shares that the routes give them.
    (split, *_) = traffic_splits.find(owner_chain.build_tree(obj, stored), (), context.read(stored))
    kube = cluster_reader.to_kubeconfig_selection(base)
    try:
        found = asyncio.run(model_servers.read(kube, ref.namespace, list_selectors(split, stored)))
    except MetricsError:  # the split is then reported as not checked
        return ()
    variants = {share.backend: share.variant for share in split.shares}
    starts = {(reading.started, variants[server.backend]) for server, reading in found.items()}
    is_unique = len(dict(starts)) == len(starts) and "" not in dict(starts)
    return tuple(sorted(starts)) if is_unique else ()


def _to_sampler(probe: Probe, starts: tuple[tuple[str, str], ...]) -> Probe:
    url = replace(probe.url, path=probe.url.prefix + server_metrics.PATH)
    expected = replace(probe.expected, server=None)  # the metrics do not describe the model
    return replace(probe, url=url, expected=expected, server_starts=starts, min_samples=MAX_SAMPLES)
