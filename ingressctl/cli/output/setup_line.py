"""The one line in which a command states its set-up and its assumptions.

It has only what the user has not stated, and what decides the answer. --show-all adds the rest.
"""

from collections.abc import Iterable
from itertools import filterfalse

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.core import finding_facts
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

_ASSUMPTIONS = {
    codes.DEFAULT_RUNTIME_ASSUMED: ("stock runtimes", "runtime", finding_facts.ASSUMED_RUNTIME),
    codes.GATEWAY_NOT_IN_INPUT: (
        "open gateways",
        "a listener for every host on",
        finding_facts.ASSUMED_GATEWAY,
    ),
    codes.INGRESS_GENERATED_FOR_ISTIO: (
        "an Ingress controller",
        "IngressClass",
        finding_facts.ASSUMED_INGRESS_CLASS,
    ),
}
"""The findings that only state an assumption: its short form, its wording and the names in it."""
_MAX_NAMES = 2


def drop_assumptions(findings: Iterable[Finding]) -> tuple[Finding, ...]:
    """Return the findings that the set-up line cannot state."""
    return tuple(filterfalse(is_assumption, findings))


def is_assumption(finding: Finding) -> bool:
    """Return whether a finding only states an assumption."""
    return any(fact.read(finding) for _, _, fact in _ASSUMPTIONS.values())


class SetupLine:
    """Collects the parts of the line while a command loads its input."""

    def __init__(self) -> None:
        self.setup = ""
        """The cluster's controllers, and the evidence for them."""
        self.is_detected = False
        """Whether a cluster or the manifests bear on it, and not only the settings."""
        self.shows_workloads = False
        """Whether the prediction has workloads, whose images come from the runtimes."""
        self._assumptions: dict[str, str] = {}
        """Each assumption, with its short form."""
        self._routine: set[str] = set()
        self._facts: dict[str, None] = {}

    def assume(self, assumption: str, short: str = "", *, is_routine: bool = False) -> None:
        """Add something that completes "assuming ...". Its details follow it in parentheses.

        It `is_routine` if it only says that the cluster works, and the output shows nothing of it.
        """
        self._assumptions[assumption] = short or assumption.partition(" (")[0]
        if is_routine:
            self._routine.add(assumption)

    def assume_findings(self, findings: tuple[Finding, ...]) -> None:
        """Add the findings that only state an assumption."""
        for code, (short, wording, fact) in _ASSUMPTIONS.items():
            if names := sorted({name for name in map(fact.read, findings) if name}):
                is_shown = code == codes.DEFAULT_RUNTIME_ASSUMED and self.shows_workloads
                text = f"{wording} {format_list(names, _MAX_NAMES)} ({code})"
                self.assume(text, short, is_routine=not is_shown)

    def add(self, fact: str) -> None:
        """Add a clause about what the command reads or simulates."""
        self._facts[fact] = None

    def format(self, *, is_short: bool = False, shows_all: bool = False) -> str:
        """Return the line, or "" if there is nothing to state. `is_short` omits the details."""
        has_setup = self.setup and (self.is_detected or shows_all)
        clauses = [f"set-up: {self.setup}"] if has_setup else []
        if full := [text for text in self._assumptions if shows_all or text not in self._routine]:
            shown = [self._assumptions[text] for text in full] if is_short else full
            *first, last = shown
            listed = f"{', '.join(first)} and {last}" if first else last
            clauses.append(f"assuming {listed}{'' if shown == full else ' (see --show-all)'}")
        return "; ".join((*clauses, *self._facts))
