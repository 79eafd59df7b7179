"""Read a one-time snapshot of a cluster through the kubeconfig."""

from collections.abc import Iterable, Iterator
from itertools import repeat
from typing import TYPE_CHECKING, get_args

from ingressctl.api.formats.go import durations
from ingressctl.api.knative import keys
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, kind_of
from ingressctl.api.schemas import shapes, statuses
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import denials
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    ENDPOINT_SLICE,
    INGRESS,
    KNATIVE_SERVICE,
    SECRET,
    VIRTUAL_SERVICE,
    Resource,
)
from ingressctl.core.results.outcome import Origin
from ingressctl.core.routing import mesh_config
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.core.source.permissions import KNATIVE
from ingressctl.extensions.serving import resources as serving
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.providers.ingress import controller_settings
from ingressctl.reconcile.resources import kind_names, kinds
from ingressctl.sources import registry

if TYPE_CHECKING:
    from ingressctl.cluster.client.connection import KubeOptions
    from ingressctl.cluster.client.lister import ListRequest, ListResult

USUAL_NAMESPACE = "ingressctl"
"""The namespace into which the manual installs the chart."""
EVENTS = Resource("events.k8s.io", "Event", "events", ("v1",))
HPA = "HorizontalPodAutoscaler"
WORKLOAD_KINDS = frozenset({HPA, "OpenTelemetryCollector"})
SKIPPED_KINDS = WORKLOAD_KINDS | frozenset({"EndpointSlice", "Secret"})
"""Kinds that are not listed by default. `tls_secrets` reads the Secrets that routes need."""


class BaseSnapshot(Record):
    """The existing objects that input manifests are overlaid on.

    `namespace` is the kubeconfig's default. `absent` lists the kinds that the cluster does not
    serve, and `forbidden` those that the user may not read.
    """

    snapshot: Snapshot
    namespace: str = ""
    absent: frozenset[Kind] = frozenset()
    is_directory: bool = False
    is_empty: bool = False
    forbidden: frozenset[Kind] = frozenset()
    listed: frozenset[Kind] = frozenset()
    """The kinds that were read from all namespaces of a cluster."""


def to_kubeconfig_selection(base: options.ConnectionFlags) -> KubeOptions:
    """Convert the connection flags to a kubeconfig selection."""
    from ingressctl.cluster.client.connection import KubeOptions

    return KubeOptions(
        base.kubeconfig, base.context, base.cluster, base.user, base.as_user, tuple(base.as_group)
    )


def describe_target(base: options.ConnectionFlags) -> str:
    """Name the context or cluster that the flags select."""
    from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
    from ingressctl.cluster.client.kubeconfig.loader import load_context

    if base.cluster:
        return f'cluster "{base.cluster}"'
    try:
        name = load_context(base.kubeconfig, base.context, user=base.user).name
    except KubeconfigError:  # reported when connecting
        return "the kubeconfig"
    return f'context "{name}"' if name else "the pod's cluster"


def read(
    base: options.BaselineFlags,
    settings: Settings,
    printer: Printer,
    *,
    namespace: str = "",
    with_descendants: bool = False,
) -> BaseSnapshot:
    """List all objects that can affect routes. Raises CommandError.

    `with_descendants` also lists Pods, Revisions and similar kinds in `namespace`.
    """
    queries = (*build_queries(settings), *(build_descendant_queries() if with_descendants else ()))
    result = list_objects(queries, base, namespace)
    if any(item.resource.identity == DEPLOYMENT for item in result.refused):
        result = _add_installation(result, base, settings)
    result = _add_controller_settings(result, base)
    if KNATIVE_SERVICE in result.absent:  # no role can grant access to a namespace that is missing
        refused = (item for item in result.refused if item.namespace != settings.knative_namespace)
        result = replace(result, refused=tuple(refused))
    denials.report(result.refused, printer, are_required=settings.replaces_serving)
    snapshot = Snapshot.of(skip_malformed(zip(result.objects, repeat(Origin("cluster"))), printer))
    return BaseSnapshot(
        snapshot,
        result.namespace,
        result.absent,
        forbidden=_list_forbidden(result),
        listed=_list_complete(queries, result),
    )


def _add_installation(
    result: ListResult, base: options.BaselineFlags, settings: Settings
) -> ListResult:
    """Add ingressctl's Deployments from the namespaces that the chart's reader role covers."""
    from ingressctl.cluster.client.lister import ListRequest

    namespaces = tuple(dict.fromkeys((USUAL_NAMESPACE, settings.config_namespace)))
    selector = "app.kubernetes.io/name=ingressctl"
    query = ListRequest(kinds.BY_IDENTITY[DEPLOYMENT], namespaces, label_selector=selector)
    deployments = list_objects((query,), base).objects
    refused = result.refused
    # The ConfigMaps that the controller does not read are no loss.
    if found := controllers.find(Snapshot.of(filter_readable(deployments))):
        used = {"", *(controller.config_namespace for controller in found)}
        if any(KNATIVE in controller.features for controller in found):
            used.add(settings.knative_namespace)
        refused = tuple(
            item
            for item in refused
            if item.resource.identity != CONFIG_MAP or item.namespace in used
        )
    return replace(result, objects=(*result.objects, *deployments), refused=refused)


def _add_controller_settings(result: ListResult, base: options.BaselineFlags) -> ListResult:
    """Add the gateways' own ConfigMaps. Few users may list them, so that is no denial."""
    from ingressctl.cluster.client.lister import ListRequest

    config_maps, queries = kinds.BY_IDENTITY[CONFIG_MAP], []
    if any(kind_of(obj) == INGRESS for obj in result.objects):
        queries.append(ListRequest(config_maps, label_selector=controller_settings.SELECTOR))
    if VIRTUAL_SERVICE not in result.absent:
        queries.append(ListRequest(config_maps, (mesh_config.NAMESPACE,)))
    if not queries:
        return result
    return replace(result, objects=(*result.objects, *list_objects(queries, base).objects))


def read_more(
    baseline: BaseSnapshot,
    old: Settings,
    new: Settings,
    base: options.BaselineFlags,
    printer: Printer,
) -> BaseSnapshot:
    """Add the objects that are read under the new settings only. Raises CommandError."""
    queries = set(build_queries(new)) - set(build_queries(old))
    if not queries:
        return baseline
    result = list_objects(sorted(queries, key=str), base, baseline.namespace)
    # The user did not ask for these kinds, and no route depends on them.
    extended = extend(baseline, replace(result, refused=()), printer)
    return replace(extended, listed=baseline.listed | _list_complete(queries, result))


def _list_complete(queries: Iterable[ListRequest], result: ListResult) -> frozenset[Kind]:
    """Return the kinds that were read from all namespaces, without a selector."""
    from ingressctl.cluster.client.lister import ListRequest

    broad = frozenset(
        item.resource.identity for item in queries if item == ListRequest(item.resource)
    )
    return broad - {item.resource.identity for item in result.refused}


def extend(baseline: BaseSnapshot, result: ListResult, printer: Printer) -> BaseSnapshot:
    """Add the result of further queries to a snapshot."""
    objects = skip_malformed(zip(result.objects, repeat(Origin("cluster"))), printer)
    return replace(
        baseline,
        snapshot=baseline.snapshot.overlay(objects),
        absent=baseline.absent | result.absent,
        forbidden=baseline.forbidden | _list_forbidden(result),
    )


def _list_forbidden(result: ListResult) -> frozenset[Kind]:
    return frozenset(
        refusal.resource.identity for refusal in result.refused if not refusal.fallback_namespace
    )


def list_objects(
    queries: Iterable[ListRequest], base: options.BaselineFlags, namespace: str = ""
) -> ListResult:
    """Run queries, falling back to `namespace` where RBAC requires it. Raises CommandError."""
    from ingressctl.cluster.client import connection, lister

    seconds = parse_duration(base.request_timeout)
    try:
        return lister.list_objects(
            queries, to_kubeconfig_selection(base), seconds=seconds, default_namespace=namespace
        )
    except connection.ClusterAccessError as error:
        raise CommandError.of(
            str(error),
            error.remedy or "check the kubeconfig and network, or work offline with --against none",
        ) from None


def mark_unread(overlaid: Overlay, settings: Settings) -> Overlay:
    """Mark the inputs that `read` does not list, such as Secrets. They may well exist."""
    queries = reversed([*build_queries(settings)])  # a kind's first query is its broadest
    scopes = {query.resource.identity: query.namespaces for query in queries}
    unread = frozenset(
        ref
        for ref in (item.ref for item in overlaid.inputs if item.before is None)
        if ref.group_kind not in scopes
        or (scopes[ref.group_kind] and ref.namespace not in scopes[ref.group_kind])
    )
    notices = overlaid.notices
    if known := sorted(
        ref for ref in unread if kinds.is_known(ref.group_kind) and ref.group_kind != SECRET
    ):
        more = f" and {len(known) - 1} more" if known[1:] else ""
        text = f"{known[0]}{more}: not used for routing, so not compared with the cluster"
        notices += (Diagnostic(text, "", Origin("inputs")),)
    return replace(overlaid, unread=unread, notices=notices)


def filter_readable(objects: Iterable[Raw]) -> Iterator[Raw]:
    """Drop malformed objects, except InferenceServices, which admission reports."""
    for obj in map(statuses.sanitize, objects):
        error = shapes.find_type_error(obj)
        if error is None or registry.reports_type_errors(error.ref.group_kind):
            yield obj


def skip_malformed(objects: Iterable[tuple[Raw, Origin]], printer: Printer) -> Iterator[Raw]:
    """Drop and report malformed objects, which CRD schemas do not always prevent."""
    for raw, origin in objects:
        obj = statuses.sanitize(raw)
        error = shapes.find_type_error(obj)
        if error is None:
            yield obj
        else:
            text = f"{error}; the object is ignored"
            printer.print_notices([Diagnostic(text, "correct the object", origin)])


def parse_duration(text: str, flag: str = "--request-timeout") -> float | None:
    """Parse ``1m30s`` or ``500ms`` into seconds, or None for 0. Raises CommandError."""
    try:
        return durations.parse_flag_seconds(text) or None
    except ValueError:
        raise CommandError.of(
            f"invalid {flag} value {text!r}", "use a duration such as 10s or 1m"
        ) from None


def build_queries(settings: Settings) -> Iterator[ListRequest]:
    """Yield the kinds to list, limiting ConfigMaps to the KServe and Knative namespaces."""
    from ingressctl.cluster.client.lister import ListRequest

    manages_workloads = "workloads" in settings.write
    skipped = SKIPPED_KINDS - WORKLOAD_KINDS if manages_workloads else SKIPPED_KINDS
    known = (*kinds.BY_IDENTITY.values(), *(registry.UNSUPPORTED if manages_workloads else ()))
    routing = (
        resource
        for resource in known
        if resource.kind not in skipped and resource.identity not in kinds.SERVING_ONLY
    )
    simulated = kind_names.SERVING_RESOURCES if settings.replaces_serving else ()
    for resource in dict.fromkeys((*routing, *simulated)):
        if resource.identity == CONFIG_MAP:
            namespaces = dict.fromkeys((settings.config_namespace, settings.knative_namespace))
            yield ListRequest(resource, tuple(namespaces))
            if manages_workloads:  # those that ingressctl generates, in any namespace
                labels = (source.inputs.watch_labels.get(CONFIG_MAP) for source in registry.SOURCES)
                yield from (
                    ListRequest(resource, label_selector=label) for label in labels if label
                )
        elif resource == serving.POD:
            yield ListRequest(resource, label_selector=keys.REVISION)
        else:
            yield ListRequest(resource)


def build_descendant_queries() -> tuple[ListRequest, ...]:
    """Return the queries for descendant kinds in the target object's namespace."""
    from ingressctl.cluster.client.lister import CURRENT_NAMESPACE, ListRequest

    autoscalers = (item for item in kinds.RESOURCES if item.kind == HPA)
    return tuple(
        ListRequest(resource, (CURRENT_NAMESPACE,))
        for resource in (*autoscalers, *kind_names.DESCENDANT_RESOURCES)
    )


def list_readable_resources() -> Iterator[Resource]:
    """Yield what any command may list, except Secrets. The chart's reader role grants these."""
    settings = Settings(write=frozenset(get_args(Part)))
    queries = (*build_queries(settings), *build_descendant_queries())
    yield from (query.resource for query in queries)
    yield from (EVENTS, kinds.LEASES, kinds.BY_IDENTITY[ENDPOINT_SLICE])
