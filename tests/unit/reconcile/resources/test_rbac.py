"""The RBAC rules grant exactly what reconciles read and write."""

from collections.abc import Iterator
from datetime import UTC, datetime
from functools import cache

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cli import plugins
from ingressctl.core.provider import get_traits
from ingressctl.core.routing import alias_service
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.permissions import READ
from ingressctl.extensions.serving.resources import POD
from ingressctl.plan.simulate import engine
from ingressctl.providers.envoy.upstream import service_discovery
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import kinds, rbac
from ingressctl.sources import registry
from tests import worlds
from tests.builders import inference_service
from tools import chart

NOW = datetime(2026, 1, 1, tzinfo=UTC)
WORLDS = 12
PROVIDERS = plugins.load_providers()
ROLES = rbac.list_roles(PROVIDERS.values())
BY_PLURAL = {(item.group, item.plural): item.identity for item in (*kinds.RESOURCES, POD)}
ROUTES: frozenset[Part] = frozenset({"routes"})
BOTH: frozenset[Part] = frozenset({"routes", "workloads"})

FETCHED_ELSEWHERE = inference_service(
    {"predictor": {"sklearn": {"storageUri": "my://model"}}},
    name="elsewhere",
    namespace="team-a",
    uid="uid-elsewhere",
)
"""Its model lies where only a ClusterStorageContainer could fetch it."""

STOPPING = {
    **FETCHED_ELSEWHERE,
    "metadata": {
        "name": "stopping",
        "namespace": "team-a",
        "annotations": {"serving.kserve.io/stop": "true"},
    },
    "status": {
        "deploymentMode": "Knative",
        "components": {"predictor": {"latestRolledoutRevision": "stopping-predictor-00001"}},
    },
}
"""Its stable Revision is read, to be saved."""

_PREDICTOR = {"containers": [{"name": "kserve-container", "image": "model"}]}
PLANNED = {
    **FETCHED_ELSEWHERE,
    "metadata": {
        "name": "planned",
        "namespace": "team-a",
        "annotations": {
            "serving.kserve.io/deploymentMode": "Standard",
            "ingressctl.dev/rollout": "steps: [{weight: 10}]",
        },
    },
    "spec": {
        "predictor": _PREDICTOR,
        "canary": [{"trafficPercent": 0, "predictor": {"name": "next", **_PREDICTOR}}],
    },
}
"""Its pods are read, to count their crashes."""

WATCHED_BY_OTHER_FEATURES = {
    ("serving.knative.dev", "DomainMapping"),
    ("networking.internal.knative.dev", "Ingress"),
}
"""Without Serving or an ingress class, the lookups of these find nothing."""

READ_BY_LIVE_ROLLOUTS = {
    ("autoscaling.internal.knative.dev", "PodAutoscaler"),
    ("networking.internal.knative.dev", "Ingress"),
}
"""A simulation scales no revision, and edits no KIngress."""

STORAGE_CONTAINER = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "ClusterStorageContainer",
    "metadata": {"name": "mine"},
    "spec": {"container": {"name": "download"}, "supportedUriFormats": [{"prefix": "my://"}]},
}

each_provider = pytest.mark.parametrize("provider", sorted(PROVIDERS))
each_part = pytest.mark.parametrize("write", [ROUTES, BOTH], ids=["routes", "both"])


@cache
def steps(provider: str, write: frozenset[Part]) -> tuple[pipeline.ReconcileResult, ...]:
    """Reconcile worlds of both modes once, including owners with stale objects."""
    settings = Settings(provider=provider, write=write, assume="ready")
    given = {provider: PROVIDERS[provider]}
    found: list[pipeline.ReconcileResult] = []
    for seed in range(WORLDS):
        world = worlds.generate(seed, graphs=True).snapshot.overlay(
            [FETCHED_ELSEWHERE, STOPPING, PLANNED, STORAGE_CONTAINER]
        )
        for passes in (1, 2):
            done = engine.run(world, settings, now=NOW, providers=given, passes=passes)
            found += done.steps
    return tuple(found)


def looked_at(provider: str, write: frozenset[Part]) -> Iterator[Kind]:
    """Return the kinds that the reconcilers or the envoy provider looked up."""
    yield from (kind for kind, source in registry.BY_KIND.items() if not source.feature)
    yield from get_traits(PROVIDERS[provider]).policy_kinds  # only a live controller waits for them
    if get_traits(PROVIDERS[provider]).in_cluster_split:  # these worlds have no local gateway
        yield from alias_service.POLICY_KINDS
    if provider == "envoy":
        yield service_discovery.ENDPOINT_SLICE
    for step in steps(provider, write):
        for lookup in step.lookups:
            if lookup.what in ("get", "manifest"):
                yield lookup.ref.group_kind
            elif lookup.what == "list":
                yield lookup.scope[:2]


def granted(
    provider: str, write: frozenset[Part], *, knative: bool = True, dry_run: bool = False
) -> tuple[rbac.Role, ...]:
    features = rbac.select_features(
        providers=[provider], write=write, knative=knative, dry_run=dry_run
    )
    return rbac.filter_roles(ROLES, features)


def with_verb(verb: str, given: tuple[rbac.Role, ...]) -> set[Kind]:
    rules = (rule for role in given if role.scope != "own" for rule in role.rules)
    plurals = (
        (rule.group, rule.resource) for rule in rules if verb in rule.verbs and not rule.names
    )
    return {BY_PLURAL[plural] for plural in plurals if plural in BY_PLURAL}


def test_the_chart_has_the_table() -> None:
    assert chart.RBAC_TABLE.read_text("utf-8") == chart.render_rbac_table(), "run make chart"


@each_provider
@each_part
def test_read_permissions_match_the_kinds_read(provider: str, write: frozenset[Part]) -> None:
    expected = set(looked_at(provider, write)) - WATCHED_BY_OTHER_FEATURES
    if "workloads" in write:
        expected |= READ_BY_LIVE_ROLLOUTS
    for verb in READ:
        assert with_verb(verb, granted(provider, write)) == expected


def _written(step: pipeline.ReconcileResult, write: frozenset[Part]) -> Iterator[Ref]:
    """Return the objects that a reconcile writes, without those predicted for other controllers."""
    laid = {child.ref for child in step.outcome.children if child.part not in write}
    objects = (*step.changes.created, *step.changes.changed)
    return (ref for ref in map(ref_of, objects) if ref not in laid)


@each_provider
@each_part
def test_every_write_is_permitted(provider: str, write: frozenset[Part]) -> None:
    given = granted(provider, write)
    made = [step.changes for step in steps(provider, write)]
    written = {ref[:2] for step in steps(provider, write) for ref in _written(step, write)}
    assert written or not PROVIDERS[provider].kinds
    assert written <= with_verb("create", given)
    assert written <= with_verb("patch", given)
    gone = {ref[:2] for item in made for ref in item.deleted}
    assert gone <= with_verb("delete", given)


@each_provider
def test_create_is_granted_only_for_routes_and_components(provider: str) -> None:
    kinds_of_routes = {("", "Service")} if provider == "envoy" else set(PROVIDERS[provider].kinds)
    assert with_verb("create", granted(provider, ROUTES)) == kinds_of_routes
    components = {
        child.ref[:2] for step in steps(provider, BOTH) for child in step.outcome.children
    }
    assert with_verb("create", granted(provider, BOTH)) == kinds_of_routes | components


@each_provider
def test_a_dry_run_may_write_nothing(provider: str) -> None:
    given = granted(provider, BOTH, dry_run=True)
    assert {verb for role in given for rule in role.rules for verb in rule.verbs} == set(READ)


@each_provider
def test_only_the_role_of_the_enabled_provider_is_granted(provider: str) -> None:
    names = [role.name for role in granted(provider, ROUTES) if role.name.startswith("provider-")]
    assert names == [f"provider-{provider.replace('_', '-')}"]


def test_without_knative_nothing_of_it_is_asked_for() -> None:
    given = granted("istio", BOTH, knative=False)
    rules = [rule for role in given for rule in role.rules]
    assert not [rule for rule in rules if rule.group.endswith("knative.dev")]
    assert "knative" not in {role.scope for role in given}


def test_no_rule_has_a_wildcard() -> None:
    for rule in (rule for role in ROLES for rule in role.rules):
        assert "*" not in (*rule.verbs, rule.resource, rule.group)


@each_provider
def test_other_secrets_are_readable_only_with_an_opt_in_feature(provider: str) -> None:
    for role in granted(provider, BOTH):
        for rule in role.rules:
            if rule.resource == "secrets":
                assert role.scope == "own"
                assert rule.names or rule.verbs == ("create",)


def test_configuration_is_watched_in_its_two_namespaces_only() -> None:
    features = rbac.select_features(providers=["ingress"], write=ROUTES, knative=True)
    places = [
        place for item, place in rbac.list_watched(ROLES, features) if item.kind == "ConfigMap"
    ]
    assert places == ["config", "knative"]


def test_watch_permissions_match_the_kinds_watched() -> None:
    features = rbac.select_features(providers=["gateway_api", "envoy"], write=BOTH, knative=True)
    watched = {item.identity for item, _ in rbac.list_watched(ROLES, features)}
    allowed = with_verb("watch", rbac.filter_roles(ROLES, features))
    assert watched == {*allowed, kinds.QUOTAS.identity}
