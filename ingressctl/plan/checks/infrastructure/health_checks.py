"""Check that backends pass the health check of a gateway that ignores their readiness probes."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.gateway_features import Implementation
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes

_PATHS_BY_IMAGE = {"vllm": "/health", "tritonserver": "/v2/health/ready"}


def check(
    service: Raw, owner: Ref, gateway: Implementation, context: CheckContext
) -> Iterator[Finding]:
    """Report a Service whose pods may not answer GET /, unless a policy names another path."""
    ref, kind = ref_of(service), gateway.health_check_policy
    selector = get_mapping(service, "spec", "selector")
    if not (kind and selector):
        return
    policies = context.snapshot.list(kind, ref.namespace)
    if any(get_text(policy, "spec", "targetRef", "name") == ref.name for policy in policies):
        return
    for deployment in context.snapshot.list(DEPLOYMENT, ref.namespace):
        template = get_mapping(deployment, "spec", "template")
        if not selector.items() <= labels_of(template).items():
            continue
        path = next(map(_find_health_path, list_items(template.get("spec"), "containers")), "/")
        if path != "/":
            # Policies are not read from a cluster, where a Service that exists may well have one.
            yield Finding.of(
                codes.GATEWAY_HEALTH_CHECK,
                ref,
                owner,
                gateway=gateway.title,
                service=ref.name,
                policy=kind[1],
                health_path=path,
            ).lower_if(bool(service["metadata"].get("uid")))


def _find_health_path(container: Raw) -> str:
    image = get_text(container, "image")
    if "kserve/" in image:  # KServe's model servers answer GET /, whatever their probe asks for
        return "/"
    known = (path for name, path in _PATHS_BY_IMAGE.items() if name in image)
    return get_text(container, "readinessProbe", "httpGet", "path") or next(known, "/")
