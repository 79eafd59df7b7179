"""The interface through which `ingressctl canary` changes an object's traffic split."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Literal, Protocol

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader

Stage = Literal["copy", "drain", "remove"]


class CanaryError(ValueError):
    """The requested change is invalid. The message and `remedy` are user-facing."""

    def __init__(self, message: str, remedy: str) -> None:
        super().__init__(message)
        self.remedy = remedy


@dataclass(frozen=True, slots=True)
class Request:
    """An action and its arguments. A suggested correction starts with `command`."""

    action: Literal["set", "promote", "abort"]
    words: tuple[str, ...]
    component: str
    command: str
    live_weights: Mapping[str, int] = field(default_factory=dict)
    """The weights that another controller has set on the routes, by canary."""
    deployed: Raw | None = None
    """The version in the cluster, if the edit is to a manifest that would replace it."""
    find_model: Callable[[str], str] = lambda _backend: ""
    """Returns the model of a Service or Revision by its name, or "" if that is unknown."""
    stage: Stage = "remove"
    """A promotion's last stage: copy the canary's model, also set it to 0%, or also remove it."""


class Edit(Record):
    """The edited object, a one-line summary, and side effects to tell the user about."""

    obj: Raw
    summary: str
    warnings: tuple[str, ...] = ()
    objection: CanaryError | None = None
    """Why a promoted canary only seems to be proven: it could not have served its share."""
    drains_canary: bool = False
    """Whether a promotion has set the canary to 0%, and no plan or other tool overrides that."""
    returns_to: tuple[str, ...] = ()
    """The backends that get the traffic after a rollback, each with its model."""
    staged_canary: str = ""
    """The promoted canary, if its share would fall to the old model without the earlier stages."""
    stable_revisions: Mapping[str, str] = {}
    """After a rollback in Knative mode, the revision that gets each component's traffic."""
    verdict: Mapping[str, str] = {}
    """The status annotations that record an abort for a controller that is not running."""


def format_split(weights: Mapping[str, int]) -> str:
    """Format the canaries' weights as ``stable 80%, blue 20%``."""
    shares = (("stable", 100 - sum(weights.values())), *weights.items())
    return ", ".join(f"{name} {weight}%" for name, weight in shares)


class EditCanaries(Protocol):
    """The canary operations of a source kind."""

    def __call__(self, obj: Raw, request: Request, *, stored: Raw, reader: Reader) -> Edit:
        """Return an edited copy of `obj`. Raises CanaryError.

        `stored` is the same object with the namespace and status that a manifest may lack.
        """
        ...
