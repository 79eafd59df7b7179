"""The harm that an edit between two valid versions of an object does to its requests."""

from enum import Enum, auto

from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes


class Severity(Enum):
    """The webhook's response to a harm."""

    WARNING = auto()
    """It admits the edit."""
    RISK = auto()
    """It refuses a person, and admits a deployer, since one refusal would stop the whole sync."""
    ESCAPE = auto()
    """It refuses everyone, because a model would get traffic that its plan has withheld."""


class Harm(Value, frozen=True):
    """A finding about an edit, with the safe edits as its help."""

    finding: Finding
    severity: Severity = Severity.WARNING
    consent: str = ""
    """The value of the annotation that allows this one edit."""

    def is_refused(self, *, is_deployer: bool) -> bool:
        """Return whether the webhook denies the edit.

        A harm that involves another object is never a reason, because the same commit may change
        that object, and the webhook sees only its stored version.
        """
        if self.severity is Severity.RISK:
            return not is_deployer and len(self.finding.refs) == 1
        return self.severity is Severity.ESCAPE

    def to_refusal(self) -> Finding:
        """Return the error that denies the edit."""
        harm = self.finding
        way_out = f"to apply this one edit anyway, add the annotation {ALLOW_EDIT}: {self.consent}"
        return Finding.of(
            codes.EDIT_REFUSED,
            *harm.refs,
            path=harm.path,
            problem=f"{findings.format_message(harm)} ({harm.code})",
            remedy=f"{findings.format_help(harm)}; {way_out} to it",
        )
