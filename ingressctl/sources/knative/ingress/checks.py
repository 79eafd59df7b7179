"""Check KIngresses for mistakes that their reconciler does not see."""

from collections.abc import Iterator

from ingressctl.api.formats.messages import spelling
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, controller_of, format_annotation_path
from ingressctl.api.schemas import knative_fields
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import field_findings
from ingressctl.core.source.checks import CheckContext
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.finding_codes import codes

_GENERATED_CLASS = "ingress-class in config-network, or the annotation of its Knative Service,"


def check_fields(obj: Raw) -> Iterator[Finding]:
    """Report unknown fields. A misspelled `visibility` would make a private host public."""
    return field_findings.report(obj, knative_fields.build_tree("Ingress"), "KIngress")


def check_classes(context: CheckContext) -> Iterator[Finding]:
    """Report the KIngresses that no provider serves and no other adapter has reported on."""
    if not context.snapshot.list(ingresses.KIND):  # spares loading the adapters
        return
    known = [
        adapter.ingress_class
        for adapter in adapter_registry.list_adapters(context.reader.providers).values()
    ]
    for ref, obj in context.list_objects(ingresses.KIND):
        name = ingresses.get_class(obj)
        if name not in known and not obj.get("status"):
            closest = spelling.suggest(ingresses.expand_class(name), known) if name else ""
            yield Finding.of(
                codes.UNKNOWN_INGRESS_CLASS,
                ref,
                path=format_annotation_path(ingresses.CLASS_ANNOTATION),
                problem=f"has ingress class {name}" if name else "has no ingress class",
                setting=_GENERATED_CLASS if controller_of(obj) else "the annotation",
                classes=closest or f"one of {', '.join(sorted(known))}",
            )
