"""Check for settings that have no effect on a cluster without ingressctl's controller."""

from collections.abc import Iterator

from ingressctl.api.annotations import keys, registry
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.config import configmaps, known_settings
from ingressctl.api.kserve.inferenceservices import GATEWAYS_ANNOTATION, TLS_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_of,
    format_annotation_path,
    kind_of,
    owner_of,
)
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import released_plans


def check(context: KServeContext) -> Iterator[Finding]:
    """Report ingressctl's annotations and configuration keys, and graphs that get no route."""
    routes = context.settings.controller.routes
    if not routes.reads_extensions:
        yield from _check_extensions(context)
        yield from _check_ingress_keys(context)
    if not routes.routes_standard_graphs:
        yield from _check_graphs(context)


def _check_extensions(context: KServeContext) -> Iterator[Finding]:
    steerable = {
        service.ref for service in context.services if context.get_mode(service) == "Knative"
    }
    for kind in (*registry.ROUTED, *registry.LLM_SERVICE):
        for ref, obj in context.list_objects(kind):
            if not controller_of(obj):
                yield from _check_annotations(ref, obj, context, is_steerable=ref in steerable)


def _check_ingress_keys(context: KServeContext) -> Iterator[Finding]:
    ref = context.config_ref
    text = context.reader.config(ref.namespace, ref.name, "ingress")
    try:
        config = configmaps.parse_ingress(text, gateway_optional=True)
    except configmaps.ConfigError:
        return  # reported by the configuration check
    for key in known_settings.list_ingress_extensions(config.model_dump(exclude_defaults=True)):
        yield _report_ignored(ref, f"data.ingress.{key}", f"ingress.{key}")


def _check_graphs(context: KServeContext) -> Iterator[Finding]:
    for ref, graph in context.list_objects(inferencegraphs.KIND):
        is_standard = any(
            kind_of(obj) == SERVICE for obj in context.snapshot.owned(owner_of(graph))
        )
        if is_standard and not is_marked_private(graph):
            yield Finding.of(
                codes.FEATURE_NEEDS_INGRESSCTL,
                ref,
                limit="creates no route for the URL of a Standard-mode graph",
                feature="create one",
                setup="beside",
            ).lower_if(True)


def _check_annotations(
    ref: Ref, obj: Raw, context: KServeContext, *, is_steerable: bool
) -> Iterator[Finding]:
    for key in sorted(
        annotations_of(obj).keys() & {*registry.BY_KEY, GATEWAYS_ANNOTATION, TLS_ANNOTATION}
    ):
        path, known = format_annotation_path(key), registry.BY_KEY.get(key)
        if known and not known.applies_to(ref.group_kind):
            continue  # no set-up reads it there, which has a finding of its own
        if known and known.access == "credentials":
            yield Finding.of(codes.AUTHENTICATION_NEEDS_INGRESSCTL, ref, path=path, annotation=key)
        elif key == PLAN_ANNOTATION and is_steerable:
            if context.settings.has_released_plans:
                yield released_plans.report(ref)
            elif not context.settings.controller.drives_revisions:
                yield _report_ignored(ref, path, key, setup="rollouts")
        elif key == keys.SPLIT_IN_CLUSTER:
            if not context.settings.of_alias_writer:
                yield _report_ignored(ref, path, key, setup="rollouts")
        elif key != keys.IGNORE:  # the CLI reads that one
            yield _report_ignored(ref, path, key)


def _report_ignored(ref: Ref, path: str, setting: str, setup: str = "beside") -> Finding:
    limit = f"ignores {setting}"
    return Finding.of(
        codes.FEATURE_NEEDS_INGRESSCTL, ref, path=path, limit=limit, feature="apply it", setup=setup
    )
