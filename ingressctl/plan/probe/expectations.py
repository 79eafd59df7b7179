"""Predict how an address treats a probe, from the route tables and the policies."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import inferenceservices, rollouts
from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, owner_of, ref_of, uid_of
from ingressctl.core.access import policy
from ingressctl.core.calls import backends
from ingressctl.core.kinds import AUTHORIZATION_POLICY
from ingressctl.core.model import Service, Target
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import StockServer
from ingressctl.core.table import Hop
from ingressctl.plan.explain.hints import tags
from ingressctl.plan.explain.walker import Step
from ingressctl.plan.probe.addresses import Address, Gateway
from ingressctl.plan.probe.urls import Url
from ingressctl.plan.routing.gateway_topology import Scheme
from ingressctl.plan.simulate import openshift_ai
from ingressctl.plan.traffic import entry_points
from ingressctl.plan.traffic.arrivals import Arrivals
from ingressctl.plan.traffic.routing_state import RoutingState

_CREDENTIAL_KEYS = re.compile(r"auth(?!or)|jwt|oidc", re.IGNORECASE)
_REFERENCES = ("middlewares", "plugins")


class Expectation(Record):
    """The response that the cluster's routes and policies predict for a request to one address."""

    gateway: str
    """The gateway whose routes were evaluated."""
    is_served: bool = False
    redirects: bool = False
    has_catch_all: bool = False
    """Whether another application's wildcard route takes the request."""
    guard: str = ""
    """A description of the protection that applies to the request, if there is one."""
    needs_credentials: bool = False
    """Whether the guard admits no anonymous client, wherever it connects from."""
    is_exposed: bool = False
    """Whether the routes lead a private URL to its service."""
    server: StockServer | None = None
    """The server that gets the request, if it is known."""
    smallest_share: float = 1
    """The fraction of the requests that the least used backend gets."""
    variants: tuple[tuple[str, float], ...] = ()
    """The fraction that each variant gets, if the URL leads to canaries or tagged revisions."""
    tags: tuple[tuple[str, str], ...] = ()
    """In Knative mode, where a variant is a revision, each tag with its revision."""

    def resolve(self, name: str) -> str:
        """Return the variant that a tag selects, or any other name as it is."""
        return dict(self.tags).get(name, name)

    def __str__(self) -> str:
        if not self.is_served:
            return "closed"
        return "redirect" if self.redirects else "refusal" if self.guard else "answer"


class Predictor:
    """Evaluates the routes of a cluster whose public gateways are `gateways`.

    `stored` has only the cluster's objects, without the changes that files would make.
    """

    def __init__(self, state: RoutingState, gateways: Collection[Gateway], stored: Reader) -> None:
        self._stored = stored
        self._reader, self._state, self._gateways = state.reader, state, gateways
        self._arrivals = Arrivals(state)

    def expect(self, url: Url, scheme: Scheme, address: Address) -> Expectation:
        """Return what should happen to a URL's request with one scheme at an address."""
        steps = [self._walk(url, scheme, gateway) for gateway in address.gateways]
        step = next((step for step in steps if self._serves(step, url)), None)
        service = self._reader.get(url.service) or {}
        shares = list(_iter_shares(step)) if step else []
        server = url.server if _reaches_predictor(service, shares) else None
        if url.is_private:
            is_exposed = step is not None and url.service in self._list_roots(step)
            # On a shared host, another application may have all paths that no service has.
            is_foreign = step is None or (bool(url.prefix) and not is_exposed)
            return Expectation(
                (step or steps[0]).request.entry,
                has_catch_all=is_foreign and any(isinstance(item.answer, Hop) for item in steps),
                is_exposed=is_exposed,
                server=server,
            )
        if step is None:
            # A published URL that has no route anywhere must still answer.
            everywhere = (self._walk(url, scheme, gateway) for gateway in self._gateways)
            is_elsewhere = any(self._serves(item, url) for item in everywhere)
            has_catch_all = any(isinstance(item.answer, Hop) for item in steps)
            expected = Expectation(address.gateways[0].name, not is_elsewhere, False, has_catch_all)
        else:
            redirects = isinstance(step.answer, Hop) and bool(step.answer.location)
            expected = Expectation(step.request.entry, True, redirects)
        guard, needs_credentials = self._find_guard(url, step)
        variants, tagged = ((), ()) if url.is_standard else self._share_by_revision(service, shares)
        variants = variants or _share_by_variant(service, shares)
        return replace(
            expected,
            tags=tagged,
            guard=guard,
            needs_credentials=needs_credentials,
            server=server,
            smallest_share=_find_smallest_share(url, service, shares),
            variants=variants if self._knows_weights(service) else (),
        )

    def _share_by_revision(
        self, service: Raw, shares: list[tuple[Target, float]]
    ) -> tuple[tuple[tuple[str, float], ...], tuple[tuple[str, str], ...]]:
        """Return the shares and the tags of a component's revisions. Files do not name those."""
        reached: dict[str, float] = defaultdict(float)
        for target, share in shares:
            reached[target.name if isinstance(target, Service) else ""] += share
        for obj in (service, *self._reader.owned(owner_of(service))) if uid_of(service) else ():
            targets = list_items(obj.get("status"), "traffic")
            named = [(get_text(item, "tag"), get_text(item, "revisionName")) for item in targets]
            found = dict.fromkeys((revision for _, revision in named if revision), 0.0)
            if reached and reached.keys() <= found.keys():
                return tuple((found | reached).items()), tuple(pair for pair in named if all(pair))
        return (), ()

    def _knows_weights(self, service: Raw) -> bool:
        """Return whether a service's current weights are known.

        Files do not show the step that a rollout plan has reached.
        """
        if not rollouts.has_plan_or_state(service):
            return True
        stored = self._stored.get(ref_of(service))
        return stored is not None and rollouts.read_progress(stored) == rollouts.read_progress(
            service
        )

    def _walk(self, url: Url, scheme: Scheme, gateway: Gateway) -> Step:
        """Trace a URL at its port, or at any port if no rule matches there.

        A load balancer may map the URL's port to any listener.
        """
        request = url.to_request(scheme, gateway.name)
        step = self._state.walk(request, gateway.provider)
        if isinstance(step.answer, Hop):
            return step
        return self._state.walk(replace(request, port=0), gateway.provider)

    def _serves(self, step: Step, url: Url) -> bool:
        """Return whether a rule is for the URL, and not a wildcard of another application."""
        if not isinstance(step.answer, Hop):
            return False
        if step.answer.virtual_host == url.host:
            return True
        return any(root.group_kind in entry_points.KINDS for root in self._list_roots(step))

    def _list_roots(self, step: Step) -> list[Ref]:
        """Return the objects from which a step's route and its backends are generated."""
        routes = [step.answer.rule.source] if isinstance(step.answer, Hop) else []
        reached = (arrival.workload for arrival in self._arrivals.iter_direct(step))
        return list(map(self._arrivals.find_root, (*routes, *reached)))

    def _find_guard(self, url: Url, step: Step | None) -> tuple[str, bool]:
        """Return what protects a request, and whether that demands credentials."""
        reader = self._reader
        service = reader.get(url.service) or {}
        inherits_access = step and any(item.access for item in self._arrivals.iter_direct(step))
        if inherits_access or policy.requires_credentials(service):
            return "its authentication annotations", True
        guard = None
        if step and isinstance(step.answer, Hop):
            guard = self._state.find_guard(step.request, step.answer.rule)
        if guard:
            return str(guard), _demands_credentials(reader.get(guard) or {})
        if openshift_ai.requires_token(service, reader.snapshot, reader.settings):
            return "OpenShift AI's proxy", False  # Knative's proxy may answer in front of it
        return "", False


def _iter_shares(step: Step, share: float = 1) -> Iterator[tuple[Target, float]]:
    """Yield the final backends that get requests, each with its fraction of them."""
    for edge in step.edges:
        if edge.then:
            yield from _iter_shares(edge.then, share * edge.share)
        elif edge.share:
            yield edge.split.target, share * edge.share


def _find_smallest_share(url: Url, service: Raw, shares: list[tuple[Target, float]]) -> float:
    """Return the smallest fraction of a URL's traffic that any backend gets.

    Files have no earlier revision, so only their spec shows a split in Knative mode.
    """
    percent = get_mapping(service, "spec", "predictor").get("canaryTrafficPercent", 0)
    if len(shares) <= 1 and percent in range(1, 100) and not (url.tag or url.is_standard):
        return float(min(percent, 100 - percent)) / 100
    return min((share for _, share in shares), default=1)


def _share_by_variant(
    obj: Raw, shares: list[tuple[Target, float]]
) -> tuple[tuple[str, float], ...]:
    has_canaries = bool(list_items(get_mapping(obj, "spec"), "canary"))
    service = inferenceservices.parse_lenient(obj) if has_canaries and shares else None
    if service is None:
        return ()
    names = tags.name_variants(service)
    found = dict.fromkeys(filter(None, names.values()), 0.0)
    for target, share in shares:
        if not (isinstance(target, Service) and names.get(target.name)):
            return ()
        found[names[target.name]] += share
    return tuple(found.items())


def _reaches_predictor(service: Raw, shares: list[tuple[Target, float]]) -> bool:
    """Return False if a transformer or an explainer, which may be any program, could answer."""
    if not any(get_mapping(service, "spec", name) for name in OPTIONAL_COMPONENTS):
        return True
    names = [target.name if isinstance(target, Service) else "" for target, _ in shares]
    found = (backends.identify_own(service, name) for name in names)
    return bool(names) and all(item and item.component == "predictor" for item in found)


def _demands_credentials(guard: Raw) -> bool:
    """Return False if a policy or an Ingress may admit a client for its address alone."""
    spec = get_mapping(guard, "spec")
    if ref_of(guard).group_kind == AUTHORIZATION_POLICY:
        return not re.search(r"ipblocks|(source|remote)\.ip", repr(spec), re.IGNORECASE)
    annotations = annotations_of(guard)
    if any(key.endswith("/satisfy") and text == "any" for key, text in annotations.items()):
        return False
    names = (
        text if key.endswith(_REFERENCES) else key.partition("/")[2]
        for key, text in annotations.items()
    )
    return any(map(_CREDENTIAL_KEYS.search, (*names, *spec)))
