"""The result of tracing a request: one attempt per gateway, each with its branches."""

from collections.abc import Callable, Iterator, Mapping

from ingressctl.api.records import Record, replace
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Hop, NoRoute, Request
from ingressctl.plan.explain.authentication import Authentication
from ingressctl.plan.routing.component_calls import Call


class HopTimeout(Record):
    """The timeout of one hop. `seconds` is None if the hop never times out."""

    where: str
    text: str
    seconds: float | None = None


class Branch(Record):
    """One backend of a hop, its share of traffic, and the host and headers it receives.

    `status` is the HTTP status returned if the backend is unreachable, else 0. `then` is the next
    hop if the backend is a gateway.
    """

    split: WeightedBackend
    share: float
    backend: str
    host: str
    headers: Mapping[str, str]
    status: int = 0
    reason: str = ""
    then: Attempt | None = None
    limit: HopTimeout | None = None
    uses_activator: bool | None = None
    """Whether the activator is in the path to a Knative revision, or None if that is unknown."""
    model: str = ""
    """The model or image that a final backend serves, or "" if that is unknown."""


class Attempt(Record):
    """The result of evaluating a request at one gateway.

    `also` lists other gateways that share this one's routes and give the same result.
    """

    provider: str
    entry: str
    request: Request
    answer: Hop | NoRoute
    limit: HopTimeout | None = None
    branches: tuple[Branch, ...] = ()
    also: tuple[str, ...] = ()
    mirrors: tuple[tuple[str, float], ...] = ()
    """Each backend that gets copies of requests, with the fraction that is copied."""
    unknown: str = ""
    """Why the gateway may not give `answer`, or ""."""
    authentication: Authentication | None = None
    connection_error: str = ""
    """Why the client gets no response at all, or "". `status` then only marks a failure."""
    is_kourier: bool = False
    """Whether the table of the built-in gateway stands for Kourier, which has the same routes."""

    @property
    def status(self) -> int:
        """The HTTP status that the gateway returns itself, or 0 if it forwards or is unknown."""
        if isinstance(self.answer, NoRoute):
            return 0 if self.unknown else self.answer.status
        return (self.authentication and self.authentication.status) or self.answer.rule.status


class Leaf(Record):
    """A final backend or status, its share of all traffic, and the hops that lead to it."""

    share: float
    status: int
    branch: Branch | None
    attempts: tuple[Attempt, ...]

    @property
    def service(self) -> Service | None:
        """The final backend, if it is a Service."""
        target = self.branch.split.target if self.branch else None
        return target if isinstance(target, Service) else None

    @property
    def path(self) -> str:
        """The path and query that the backend receives after all rewrites, or "" without one."""
        last = self.attempts[-1]
        if not isinstance(last.answer, Hop) or self.branch is None:
            return ""
        return last.answer.for_backend(last.branches.index(self.branch)).path

    @property
    def hops(self) -> list[Hop]:
        """The answers of the gateways at which a rule matches."""
        return [attempt.answer for attempt in self.attempts if isinstance(attempt.answer, Hop)]

    @property
    def timeouts(self) -> tuple[HopTimeout, ...]:
        """The timeouts along the path, in order."""
        found = [attempt.limit for attempt in self.attempts]
        return tuple(limit for limit in (*found, self.branch and self.branch.limit) if limit)


class CallTrace(Record):
    """The call of a transformer or an explainer. `attempt` is None if it cannot be traced."""

    call: Call
    attempt: Attempt | None
    findings: tuple[Finding, ...] = ()


class Explanation(Record):
    """All attempts for one request.

    `private` means that only in-cluster gateways serve it. `hints` holds suggestions for a request
    that no route matches.
    """

    request: Request
    attempts: tuple[Attempt, ...]
    findings: tuple[Finding, ...] = ()
    private: bool = False
    hints: tuple[str, ...] = ()
    assumption: str = ""
    """Why the cluster may have a route for the host although the input has none, or ""."""
    calls: tuple[CallTrace, ...] = ()
    """The calls with which the final backends pass the request on to a predictor."""

    @property
    def leaves(self) -> list[Leaf]:
        """The final destinations of all attempts."""
        return [leaf for attempt in self.attempts for leaf in iter_leaves(attempt)]

    @property
    def missed(self) -> bool:
        """Whether no gateway serves the host."""
        answers = [attempt.answer for attempt in self.attempts]
        return all(isinstance(item, NoRoute) and not item.virtual_host for item in answers)

    @property
    def admitted_request(self) -> Request:
        """The request after authentication, which replaces a key with the client's name."""
        hop = next((attempt.answer for attempt in self.attempts if attempt.authentication), None)
        return replace(self.request, headers=hop.headers) if isinstance(hop, Hop) else self.request

    @property
    def is_denied(self) -> bool:
        """Whether a gateway on the way refuses the request's credentials."""
        ends = (leaf.attempts[-1] for leaf in self.leaves)
        return any(attempt.authentication and attempt.authentication.status for attempt in ends)


def iter_leaves(attempt: Attempt, share: float = 1.0) -> Iterator[Leaf]:
    """Yield every final destination that is reachable from an attempt."""
    if attempt.status or not attempt.branches:
        yield Leaf(share, attempt.status, None, (attempt,))
    for branch in attempt.branches:
        if branch.then is None:
            yield Leaf(share * branch.share, branch.status, branch, (attempt,))
            continue
        for leaf in iter_leaves(branch.then, share * branch.share):
            yield Leaf(leaf.share, leaf.status, leaf.branch, (attempt, *leaf.attempts))


def walk(attempt: Attempt) -> Iterator[Attempt]:
    """Yield the attempt and all subsequent hops."""
    yield attempt
    for branch in attempt.branches:
        if branch.then is not None:
            yield from walk(branch.then)


def add_models(attempt: Attempt, find_model: Callable[[WeightedBackend], str]) -> Attempt:
    """Return the attempt with the model of each final backend that requests can reach."""
    branches = []
    for branch in attempt.branches:
        if branch.then is not None:
            branches.append(replace(branch, then=add_models(branch.then, find_model)))
        elif branch.status or branch.split.role == "gateway":
            branches.append(branch)
        else:
            branches.append(replace(branch, model=find_model(branch.split)))
    return replace(attempt, branches=tuple(branches))
