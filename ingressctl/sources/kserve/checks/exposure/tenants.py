"""Check for annotations that a tenant policy keeps off the routes."""

from collections.abc import Iterator

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import annotations_of, format_annotation_path
from ingressctl.core.passes import tenancy
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration, metadata


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each annotation that would have been copied without the policy."""
    if not context.ingress.tenants:
        return
    try:
        disallowed = configuration.load_disallowed_annotations(context.reader)
    except configmaps.ConfigError:
        return  # reported by the configuration check
    for ref, result in context.steps.items():
        policy = tenancy.find_policy(ref.namespace, context.reader)
        if policy is None or not result.outcome.routes:
            continue
        annotations = annotations_of(context.base.get(ref) or {})
        for key in metadata.drop_disallowed(annotations, disallowed):
            if not policy.is_annotation_allowed(key):
                path = format_annotation_path(key)
                yield Finding.of(
                    codes.ANNOTATION_NOT_ALLOWED,
                    ref,
                    path=path,
                    annotation=key,
                    namespace=ref.namespace,
                )
