"""Give a provider's objects a status, and check what `readiness` concludes from it.

The gateway's schema is unknown, so the status has the usual conditions in the usual places. A kind
is checked only if they make a difference to the provider for a route with one host.
"""

from collections.abc import Collection, Iterator, Sequence
from itertools import product

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.core.model import Route
from ingressctl.core.provider import Provider
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.contract import cases, claims, environment, translation
from ingressctl.providers.contract.fields import catalog, specimens

_TYPES = ("Ready", "Accepted", "Admitted", "Programmed", "ResolvedRefs", "Valid")
_GENERATION = 10
_PROBLEMS = (
    "rejected",
    "pending",
    "outdated",
    "without a condition",
    "without a status",
    "missing",
)


class _Cluster:
    """The objects of a route, beside those of other services that the gateway has rejected."""

    def __init__(
        self, provider: Provider, route: Route, objects: Sequence[Raw], others: Sequence[Route] = ()
    ) -> None:
        self._provider, self._route = provider, route
        self.was_read = False
        stored = Snapshot.of(environment.build_objects((route, *others))).overlay(objects)
        outputs = [translation.emit(provider, (item,), stored) for item in (route, *others)]
        rejected = (_report(obj, "rejected") for output in outputs[1:] for obj in output.objects)
        self._stored = stored.overlay(rejected)
        self._objects = {ref_of(obj): obj for obj in translation.store(outputs[0].objects)}

    def list_refs(self, kind: Kind) -> list[Ref]:
        return [ref for ref in self._objects if ref.group_kind == kind]

    def is_ready(self, problem: str = "", affected: Collection[Ref] = ()) -> bool:
        reported = (
            _report(obj, problem if ref in affected else "")
            for ref, obj in self._objects.items()
            if problem != "missing" or ref not in affected
        )
        reader = translation.create_reader(self._provider, self._stored.overlay(reported))
        verdict = self._provider.readiness(self._route, reads=reader)
        self.was_read |= bool(reader.lookups)
        return bool(verdict.ready)


def check(provider: Provider, objects: Sequence[Raw]) -> Iterator[str]:
    """Yield a line for each state of an object that `readiness` misjudges."""
    plain = _Cluster(provider, cases.PLAIN.route, objects)
    if not plain.is_ready():
        if not plain.was_read:
            yield "no route can become ready, because the result depends on no object"
        if any(plain.is_ready("rejected", plain.list_refs(kind)) for kind in provider.kinds):
            yield "a rejected route is ready, but an accepted one is not"
        return
    routes = (*specimens.ALIASES, specimens.ROUTE[0].drop_public_groups())
    for route in (item for item in claims.restrict(provider, routes) if item.groups):
        cluster = _Cluster(provider, route, objects, cases.NEIGHBORS)
        if not cluster.is_ready():
            yield f"the route {route.ref.name} is not ready, although all its objects are accepted"
        for kind in provider.kinds:
            problems = _list_problems(provider, plain, kind)
            for problem, ref in product(problems, cluster.list_refs(kind)):
                if cluster.is_ready(problem, [ref]):
                    yield f"the route is ready, although {ref} is {problem}"


def _list_problems(provider: Provider, plain: _Cluster, kind: Kind) -> Sequence[str]:
    """Return the problems that the provider must notice in any one object of a kind."""
    noticed = [item for item in _PROBLEMS if not plain.is_ready(item, plain.list_refs(kind))]
    reads_status = any(item != "missing" for item in noticed)
    return _PROBLEMS if reads_status and catalog.is_strict(provider) else noticed


def _report(obj: Raw, problem: str) -> Raw:
    stored = {**obj, "metadata": {**obj["metadata"], "generation": _GENERATION}}
    if problem == "without a status":
        return stored
    observed = {"observedGeneration": _GENERATION - 1 if problem == "outdated" else _GENERATION}
    verdict = {"rejected": "False", "pending": "Unknown"}.get(problem, "True")
    verdicts = {"Unrelated": "True", **dict.fromkeys(_TYPES, verdict)}
    conditions = [
        {"type": name, "status": value, "reason": name, "message": problem, **observed}
        for name, value in verdicts.items()
        if problem != "without a condition"
    ]
    status = {"conditions": conditions, **observed}
    parents = [{"parentRef": item, **status} for item in list_items(obj.get("spec"), "parentRefs")]
    return {**stored, "status": {**status, "parents": parents, "ingress": [status]}}
