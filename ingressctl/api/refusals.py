"""Types shared by the validation rules. Importing them loads no rule, unlike `admission`."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from itertools import islice
from typing import Literal

from ingressctl.api import limits

Operation = Literal["create", "update", "delete"]
Differs = Callable[[str], bool]
"""Reports whether a compatibility switch is on."""


@dataclass(frozen=True, slots=True)
class FieldError:
    """A validation error with its field path and suggested fix.

    `message` uses the text of KServe or the API server where one exists. `path` looks like
    ``spec.canary[0].trafficPercent``. `difference` identifies the compatibility switch that causes
    the rejection, if any.
    """

    message: str
    path: str
    remedy: str
    difference: str = ""

    def __post_init__(self) -> None:
        """Shorten a long message and remedy.

        A quoted value must not make a response or a status too large to be stored.
        """
        if len(self.message) + len(self.remedy) > limits.MAX_MESSAGE_LENGTH:
            object.__setattr__(self, "message", limits.shorten(self.message))
            object.__setattr__(self, "remedy", limits.shorten(self.remedy))


def take_errors(refusals: Iterable[FieldError]) -> tuple[FieldError, ...]:
    """Stop validating after `MAX_FINDINGS` errors.

    The last error then refers to the whole spec, so that no update of the spec passes as one that
    leaves the existing errors alone.
    """
    found = tuple(islice(refusals, limits.MAX_FINDINGS + 1))
    if len(found) <= limits.MAX_FINDINGS:
        return found
    message = f"validation stopped after {limits.MAX_FINDINGS} errors"
    return (*found[:-1], FieldError(message, "spec", "fix these errors to see the others"))
