"""Find the values of a revision template that only recent releases of Knative refuse."""

import math
from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.formats.go import go_values
from ingressctl.api.knative import autoscaling, keys, releases
from ingressctl.api.knative.admission import containers
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.releases import Version
from ingressctl.api.knative.serving_config import Features
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError

_FLOATS = (
    *("panic-threshold-percentage", "panic-window-percentage"),
    *("target", "target-burst-capacity", "target-utilization-percentage"),
)


class Violation(Record):
    """A refusal, and the release that introduced its rule."""

    refusal: FieldError
    since: Version

    def is_refused_by(self, version: Version | None) -> bool:
        """Return whether a known version has the rule. 1.24.0 predates the patches of 1.23."""
        effective = (1, 23, 0) if version == (1, 24, 0) else version
        return effective is not None and effective >= self.since

    def to_warning(self) -> FieldError:
        """Return the warning for a cluster that accepts the value, or whose release is unknown."""
        lead = f"Knative {releases.format_version(self.since)} and later refuse this"
        return replace(self.refusal, message=f"{lead}: {self.refusal.message}")


def find(obj: Raw, features: Features) -> Iterator[Violation]:
    """Yield the violations of a Revision, or of its template. Raises WrongTypeError."""
    template = Node(dict(obj))
    if obj.get("kind") != "Revision":
        template = template.get_child("spec").get_child("template")
    for refusal in containers.validate_startup_probes(template.get_child("spec"), features):
        yield Violation(refusal, (1, 23, 0))
    for refusal in _validate_numbers(template.get_child("metadata").get_child("annotations")):
        yield Violation(refusal, (1, 23, 1))


def _validate_numbers(annotations: Node) -> Iterator[FieldError]:
    """Refuse a zero deadline, NaN and infinity. Other rules refuse what does not parse."""
    text = annotations.get_text(keys.PROGRESS_DEADLINE)
    with suppress(ValueError):
        if go_values.parse_duration(text) == 0:
            message = f"progress-deadline={text} must be positive"
            yield annotations.refuse(keys.PROGRESS_DEADLINE, message, "remove it, or use 10m")
    for key in map(autoscaling.Annotations(annotations.data).get_key, _FLOATS):
        text = annotations.get_text(key)
        with suppress(ValueError):
            if not math.isfinite(go_values.parse_float(text)):
                yield annotations.refuse_value(key, "use a finite number")
