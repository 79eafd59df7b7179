"""The contract on random clusters: all providers route each request in the same way.

A provider must report a finding for each rule that it cannot express. Without one, its backends,
weights, Host, path and headers must equal those of Istio's VirtualServices.
"""

from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from ingressctl.api import calls
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, controller_of, group_of
from ingressctl.cli import plugins
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import RewritePath, Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Hop, NoRoute, Request, Table
from ingressctl.plan.checks import runner
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate import engine
from tests import tiers, worlds

NOW = datetime(2026, 1, 1, tzinfo=UTC)
ENTRIES = {
    "istio": (worlds.GATEWAY,),
    "gateway_api": (worlds.KSERVE_GATEWAY,),
    "ingress": (worlds.CLASS,),
    "envoy": (worlds.GATEWAY, worlds.KSERVE_GATEWAY),
    "contour": (worlds.CLASS,),
    "openshift": ("",),
    "traefik": ("",),
}
"""Where requests come in; one listener of Envoy stands for the gateways of both modes."""
REQUESTS = 12
DEFAULT_HEADERS = ("kserve-isvc-name", "kserve-isvc-namespace")
PROVIDERS = plugins.load_providers()


@dataclass(frozen=True)
class Output:
    """One provider's route table for a world, and the owners whose features it dropped."""

    provider: str
    snapshot: Snapshot
    table: Table
    losing: frozenset[Ref]
    without_path: frozenset[Ref]
    """The owners for which a check reports that `pathTemplate` is ignored."""

    def send(self, request: Request) -> Hop | NoRoute:
        entries = ENTRIES[self.provider]
        answers = [self.table.match(replace(request, entry=entry)) for entry in entries]
        return next((answer for answer in answers if isinstance(answer, Hop)), answers[0])

    def owners(self, *answers: Hop | NoRoute) -> set[Ref]:
        """The owners whose rules matched or were tried, and the steps of a graph among them."""
        sources = {loss.source for answer in answers for loss in answer.losers}
        sources |= {answer.rule.source for answer in answers if isinstance(answer, Hop)}
        found = set()
        for source in sources:
            owner = controller_of(self.snapshot.get(source) or {})
            if owner:
                group = group_of(owner["apiVersion"])
                found.add(Ref(group, owner["kind"], source.namespace, owner["name"]))
        graphs = (self.snapshot.get(ref) for ref in found if ref.kind == "InferenceGraph")
        return found | {call.target for graph in graphs for call in calls.list_calls(graph)}


def output(generated: worlds.GeneratedCluster, provider: str) -> Output:
    chosen = Settings(provider=provider, assume="ready")
    ran = engine.run(generated.snapshot, chosen, now=NOW, providers=PROVIDERS)
    reads = Reader(ran.snapshot, chosen, providers=PROVIDERS)
    if provider == "envoy":
        carried = proxy_routes.build_tables(ran, chosen, PROVIDERS)
        table = carried[0] if carried else Table(provider, ())
    else:
        table = PROVIDERS[provider].read(ran.snapshot, reads=reads)
    failed = [item for step in ran.steps for item in step.findings if item.code == "IC4101"]
    assert failed == [], failed
    for group in (group for step in ran.steps for r in step.outcome.routes for group in r.groups):
        names = [rule.name for rule in group.rules]
        assert len(set(names)) == len(names), names  # core.model: unique within a group
    losing = frozenset(
        finding.refs[0]
        for step in ran.steps
        for finding in step.findings
        if finding.code == "IC4001" and not _only_inside(finding)
    )
    context = runner.build_context(ran, base=generated.snapshot, settings=chosen)
    checked = runner.check_settings(context)
    without_path = frozenset(item.refs[0] for item in checked if item.code == "IC4301")
    return Output(provider, ran.snapshot, table, losing, without_path)


def _only_inside(finding: Finding) -> bool:
    """The loss of in-cluster hosts does not affect public requests."""
    lost = str(dict(finding.args)["what"]).split("; ")
    return all(what.startswith("in-cluster host") for what in lost)


def summarize(answer: Hop | NoRoute, ignored_headers: tuple[str, ...] = ()) -> Any:
    """Return the status, or each backend's weight and the request that it receives."""
    if isinstance(answer, NoRoute):
        return answer.status
    if answer.rule.status:
        # Gateway API cannot choose the status of a refusal, so its text is compared.
        return answer.rule.direct_text or answer.rule.status
    shares: dict[tuple[Any, ...], float] = {}
    for split, share in answer.rule.shares():
        if share:
            shares[_backend(split)] = round(share, 6)
    ours = {
        key: value
        for key, value in answer.headers.items()
        if key.startswith("kserve-") and key not in ignored_headers
    }
    mirrors = {_backend(split): share for split, share in answer.rule.mirrors}
    return (shares, answer.host, answer.path, ours, mirrors)


def is_same(expected: Hop | NoRoute, got: Hop | NoRoute, provider: str) -> bool:
    """A provider that cannot set headers lacks the default ones. No user asks for them, so no
    finding reports that loss."""
    ignored = () if "set-headers" in PROVIDERS[provider].capabilities else DEFAULT_HEADERS
    return summarize(expected, ignored) == summarize(got, ignored)


def _backend(split: WeightedBackend) -> tuple[str, int]:
    """The DNS name and port that a hop connects to, however the target is modelled."""
    target = split.target
    if isinstance(target, Service):
        return (f"{target.name}.{target.namespace}.svc.cluster.local", split.port)
    return (target.host, split.port)


@pytest.mark.slow
@pytest.mark.parametrize(
    "provider", tiers.sample(["gateway_api", "ingress", "envoy", "openshift", "traefik"])
)
@settings(max_examples=60, deadline=None)
@given(seed=st.integers(0, 10_000_000))
@example(seed=80381)  # the path is all that Ingress loses
def test_one_answer_or_a_finding_that_names_the_loss(provider: str, seed: int) -> None:
    generated = worlds.generate(seed, graphs=True)
    reference, other = output(generated, "istio"), output(generated, provider)
    for request in generated.requests(REQUESTS):
        expected, got = reference.send(request), other.send(request)
        if isinstance(got, Hop) and got.rule.source[:2] == KNATIVE_SERVICE:
            continue  # the second hop, which only an Envoy of ours serves by itself
        if is_same(expected, got, provider):
            continue
        owners = reference.owners(expected) | other.owners(got)
        is_below_path = isinstance(expected, Hop) and any(
            isinstance(item, RewritePath) for item in expected.rule.filters
        )
        if is_below_path and owners & other.without_path:
            continue
        assert owners & other.losing, (
            f"seed {seed}: {request}: istio gives {summarize(expected)}, "
            f"{provider} {summarize(got)}, and no finding reports it"
        )


@pytest.mark.slow
@pytest.mark.parametrize("provider", tiers.sample(["gateway_api", "envoy"]))
@settings(max_examples=60, deadline=None)
@given(seed=st.integers(0, 10_000_000))
def test_nothing_is_lost_in_standard_mode(provider: str, seed: int) -> None:
    """These providers support every feature of Standard mode, so no finding is allowed."""
    generated = worlds.generate(seed, modes=("Standard",))
    reference, other = output(generated, "istio"), output(generated, provider)
    assert not other.losing
    for request in generated.requests(REQUESTS):
        assert summarize(reference.send(request)) == summarize(other.send(request)), (
            f"seed {seed}: {request}"
        )


@pytest.mark.slow
@settings(max_examples=30, deadline=None)
@given(seed=st.integers(0, 10_000_000))
def test_contour_loses_only_path_based_routes(seed: int) -> None:
    generated = worlds.generate(seed, modes=("Standard",))
    reference, other = output(generated, "istio"), output(generated, "contour")
    assert not other.losing
    for request in generated.requests(REQUESTS):
        expected = 404 if request.bare_host == worlds.DOMAIN else summarize(reference.send(request))
        assert summarize(other.send(request)) == expected, f"seed {seed}: {request}"


@pytest.mark.slow
@settings(max_examples=60, deadline=None)
@given(seed=st.integers(0, 10_000_000))
def test_ingress_provider_may_drop_routes_but_never_misroutes(seed: int) -> None:
    """A lossy provider may answer 404 or give all to the first backend, never another one."""
    generated = worlds.generate(seed, modes=("Standard",))
    reference, other = output(generated, "istio"), output(generated, "ingress")
    for request in generated.requests(REQUESTS):
        expected, got = reference.send(request), other.send(request)
        if (
            isinstance(got, Hop)
            and isinstance(expected, Hop)
            and not other.owners(got) & other.losing
        ):
            assert is_same(expected, got, "ingress"), f"seed {seed}: {request}"
        if isinstance(got, Hop):
            assert isinstance(expected, Hop), f"seed {seed}: {request}: only the Ingress takes it"


@pytest.mark.parametrize("provider", tiers.sample(["istio", "gateway_api", "envoy", "contour"]))
def test_every_tag_and_mirror_reaches_its_variant(provider: str) -> None:
    """Compare the routes with the manifests, since all providers could agree on a mistake."""
    tags = mirrors = 0
    for seed in range(30):
        result = output(worlds.generate(seed, modes=("Standard",)), provider)
        for obj in result.snapshot.list(("serving.kserve.io", "InferenceService")):
            meta, status = obj["metadata"], obj["status"]
            if worlds.DOMAIN not in status.get("url", ""):
                continue
            host = status["components"]["predictor"]["url"].partition("://")[2]
            ready = [item["name"] for item in status.get("canaryStatuses", ()) if item["ready"]]
            services = {name: f"{meta['name']}-{name}-predictor" for name in ready}
            services["stable"] = f"{meta['name']}-predictor"
            name, _, percent = meta["annotations"].get("ingressctl.dev/mirror", "").partition("=")
            share = int(percent or 100) / 100 if name in ready else 0
            copies = result.send(Request("POST", host, "/")).rule.mirrors
            assert [(split.target.name, part) for split, part in copies] == (
                [(services[name], share)] if share else []
            )
            mirrors += len(copies)
            if "serving.kserve.io/enable-tag-routing" in meta["annotations"]:
                _check_tags(result, host, services)
                tags += len(ready)
    assert min(tags, mirrors) >= 3


def _check_tags(result: Output, host: str, services: dict[str, str]) -> None:
    for tag, service in services.items():
        for content_type in ("application/json", "application/grpc"):
            for name, header in ((host, tag), (f"{tag}-{host}", "v2")):
                headers = {
                    "content-type": content_type,
                    "cookie": "variant=v3",
                    "knative-serving-tag": header,
                }
                rule = result.send(Request("POST", name, "/", headers)).rule
                assert [split.target.name for split in rule.splits] == [service]
                assert not rule.mirrors


@pytest.mark.slow
def test_the_random_clusters_cover_each_kind_of_result() -> None:
    """The generated worlds cover most kinds of responses, or the properties would prove little."""
    counted = {"hop": 0, "none": 0, "split": 0, "rewritten": 0}
    for seed in range(40):
        generated = worlds.generate(seed, graphs=True)
        istio = output(generated, "istio")
        for request in generated.requests(REQUESTS):
            answer = istio.send(request)
            counted["none"] += isinstance(answer, NoRoute)
            if isinstance(answer, Hop):
                counted["hop"] += 1
                counted["split"] += len(answer.rule.splits) > 1
                counted["rewritten"] += answer.path != request.path
    assert min(counted.values()) >= REQUESTS, counted
