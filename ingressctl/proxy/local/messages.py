"""Messages of `ingressctl up` about added and removed hosts, and why none is served."""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.kserve import inferencegraphs, inferenceservices, rollouts
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_SERVICE
from ingressctl.core.model import HostGroup
from ingressctl.core.table import Request, TableMatch, mismatch
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.routing.proxy_routes import ServedRoutes

CLUSTER_LOCAL = "cluster-local"
"""The value that marks an object as private in either visibility label."""

NEGATIVE_CONDITIONS = frozenset({"Stopped"})

MAX_LISTED = 5
"""The number of hosts or services listed by name; the rest are counted."""

SAMPLE_BODY = '{"instances": [[6.8, 2.8, 4.8, 1.4]]}'
"""A flower, which the iris models of the examples and of KServe's own guide accept."""

_MAX_MODELS = 5


def format_change(before: Sequence[str], after: Sequence[str]) -> str:
    """Return a summary such as ``serving 8 hosts; added: a, b; removed: c``."""
    added = [host for host in after if host not in frozenset(before)]
    removed = [host for host in before if host not in frozenset(after)]
    parts = [f"serving {format_host_count(after)}"]
    parts += [f"added: {format_list(added, MAX_LISTED)}"] if added else []
    parts += [f"removed: {format_list(removed, MAX_LISTED)}"] if removed else []
    return "; ".join(parts if added or removed else [*parts, "routes or backends changed"])


def format_host_count(hosts: Sequence[str]) -> str:
    """Return ``1 host`` or ``N hosts``."""
    return f"{len(hosts)} host{'' if len(hosts) == 1 else 's'}"


def find_sample_target(served: ServedRoutes, hosts: Sequence[str]) -> Request | None:
    """Return the shortest request that a public host routes. A shared host needs a path."""
    public = frozenset(hosts)
    groups = (
        group for routes in served.routes.values() for route in routes for group in route.groups
    )
    requests = (
        Request("GET", host.name, path, {})
        for group in groups
        for host in group.hosts
        if host.name in public and host.kind == "exact"
        for path in _iter_routed_paths(host.name, group)
    )
    return min(requests, key=lambda item: (len(item.path), len(item.host), item.host), default=None)


def _iter_routed_paths(host: str, group: HostGroup) -> Iterator[str]:
    for match in (match for rule in group.rules for match in rule.matches):
        path = match.path.value if match.path and match.path.kind != "regex" else "/"
        if not mismatch(TableMatch(match), Request("GET", host, path, {})):
            yield path


def format_tag(tag: TagRoute, proxy: str) -> str:
    """Return a tag's name and a command that calls it through the proxy at HOST:PORT."""
    command = tag.format_command(proxy) + (f"  # {tag.effect}" if tag.effect else "")
    return f"tag {tag.tag} of {tag.service.name}: {command}"


def format_missing_revision(service: Ref, component: str) -> str:
    """Return the warning for a Knative-mode canary that has no earlier revision."""
    return (
        f"warning: {service}: spec.{component}.canaryTrafficPercent has no effect, because there "
        "is only one revision; edit the model while this runs, or pass --against git:HEAD"
    )


def list_plan_warnings(served: ServedRoutes) -> Iterator[str]:
    """Yield a warning for each service with a rollout plan, which only the controller runs."""
    for service in served.snapshot.list(inferenceservices.KIND):
        if rollouts.PLAN_ANNOTATION in annotations_of(service):
            yield (
                f"warning: {ref_of(service)}: up does not run its rollout plan, so nothing is "
                f"compared, advanced or rolled back; remove {rollouts.PLAN_ANNOTATION} to set "
                "the weights yourself"
            )


def format_losses_heading(provider: str) -> str:
    """Return the heading for the features that the configured provider cannot express."""
    return f"serving with Envoy; the configured provider {provider} would lose:"


def explain_no_hosts(served: ServedRoutes) -> Iterator[str]:
    """Yield lines that explain why no host is served."""
    kinds = (inferenceservices.KIND, inferencegraphs.KIND, KNATIVE_SERVICE, KNATIVE_INGRESS)
    owners = [obj for kind in kinds for obj in served.snapshot.list(kind)]
    if not owners:
        reason = "the files contain no InferenceService or InferenceGraph"
        yield f"warning: no host is served: {reason}"
        return
    yield "warning: no host is served:"
    for obj in owners[:MAX_LISTED]:
        yield f"  {ref_of(obj)} {_explain_owner(obj, served)}"
    if len(owners) > MAX_LISTED:
        yield f"  and {len(owners) - MAX_LISTED} more"


def _explain_owner(obj: Raw, served: ServedRoutes) -> str:
    ref = ref_of(obj)
    error = next((error for owner, error in served.errors if owner == ref), None)
    if error:
        return f"failed to reconcile: {error.message}"
    if ref in served.routes or CLUSTER_LOCAL in labels_of(obj).values():
        return f"is reachable only inside the cluster (its visibility is {CLUSTER_LOCAL})"
    for condition in (obj.get("status") or {}).get("conditions") or ():
        kind, status = condition.get("type"), condition.get("status")
        if (status == "True") == (kind in NEGATIVE_CONDITIONS):
            detail = condition.get("message") or condition.get("reason") or ""
            return f"has no route: {kind} is {status}{': ' if detail else ''}{detail}"
    return "has no route"


def format_model_host(host: str, models: list[str], port: int, netloc: str) -> str:
    """Format the base URL for OpenAI clients. Most of them resolve any name below localhost."""
    is_local = host in ("localhost", netloc.rpartition(":")[0]) or host.endswith(".localhost")
    shown = ", ".join(models[:_MAX_MODELS]) + (", ..." if models[_MAX_MODELS:] else "")
    return f"OpenAI base URL for {shown}: http://{host}{'' if is_local else '.localhost'}:{port}/v1"
