"""Check the visibility labels of Knative Services and Routes."""

from collections.abc import Iterator

from ingressctl.api.kserve.inferenceservices import KNATIVE_VISIBILITY
from ingressctl.api.refs import Raw, controller_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import visibility_mistakes
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.source.visibility_mistakes import LabeledObject
from ingressctl.extensions.serving import resources

_GENERATING_GROUPS = ("serving.kserve.io", "serving.knative.dev")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the ignored visibility settings of the Knative objects that users wrote."""
    for resource in (resources.KSERVICE, resources.ROUTE, resources.CONFIGURATION):
        for ref, obj in context.list_objects(resource.identity):
            if ref not in context.owners:
                yield from check_object(obj, context.reader)


def check_object(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report ignored visibility settings. Those that an object inherits count for its owner."""
    group = str((controller_of(obj) or {}).get("apiVersion")).partition("/")[0]
    if group not in _GENERATING_GROUPS:
        subject = LabeledObject(obj, KNATIVE_VISIBILITY, nested=("spec.template.metadata",))
        yield from visibility_mistakes.find(subject, reader)
