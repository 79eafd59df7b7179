"""Create the background tasks whose results reconcilers read from the snapshot."""

from collections.abc import Iterable, Iterator

from ingressctl.api.refs import Kind
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.controller.probes.alias_prober import AliasProber
from ingressctl.cluster.controller.probes.pod_prober import PodProber
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.cluster.workqueue import Priority, WorkQueue
from ingressctl.sources import registry


def create(
    client: RestClient,
    cache: ClusterCache,
    queue: WorkQueue,
    *,
    kinds: Iterable[Kind],
    recorder: EventRecorder,
    metrics: Metrics,
    dry_run: bool,
    allowed_registries: tuple[str, ...],
) -> Iterator[BackgroundTask]:
    """Yield the tasks that the sources of `kinds` need, and attach them to the cache."""
    prober = cache.store.probes = PodProber(lambda ref: queue.add(ref, Priority.CHANGE))
    yield prober
    aliases = cache.store.alias_probes = AliasProber(lambda ref: queue.add(ref, Priority.CHANGE))
    yield aliases
    if cache.settings.replaces_serving:
        from ingressctl.cluster.controller.serving_runtime import ServingTasks  # noqa: PLC0415 - it loads protobuf

        yield ServingTasks(
            client,
            cache,
            queue,
            kinds=(kind for kind in kinds if kind in registry.SERVING_KINDS),
            recorder=recorder,
            metrics=metrics,
            dry_run=dry_run,
            allowed_registries=allowed_registries,
        )
