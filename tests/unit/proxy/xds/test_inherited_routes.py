"""Route tables that Envoys keep across a controller restart."""

from ingressctl.api.refs import Ref
from ingressctl.core.model import External, Service
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.inherited_routes import InheritedRoutes

ONE, OTHER = (Ref("serving.kserve.io", "InferenceService", "ns", name) for name in ("one", "other"))
UNKNOWN, IN_PART, HIDDEN = (
    PrunePolicy(everything=True),
    PrunePolicy(names=frozenset({"one"})),
    PrunePolicy(remove_public=True),
)


def tables(inheritance: InheritedRoutes) -> set[str]:
    possible = [f"{listener}/{host}" for listener in ("public", "local") for host in "abc"]
    found = {name for name in possible if (names.ROUTES, name) in inheritance}
    assert found == {name for name in possible if (names.SCOPE, name) in inheritance}
    return found


def test_routes_of_an_unreconciled_owner_are_retained_until_it_reconciles() -> None:
    for keep in (UNKNOWN, IN_PART):
        made = InheritedRoutes()
        made.record(ONE, keep, ["a"])
        assert tables(made) == {"public/a", "local/a"}
        assert not made.has_released
        made.record(ONE, PrunePolicy(), [])
        assert not tables(made)
        assert {name for _, name in made.pop_released()} == {"public/a", "local/a"}
        assert not made.has_released
        made.record(ONE, keep, ["a"])
        assert not tables(made)


def test_shared_host_is_released_with_its_last_owner() -> None:
    made = InheritedRoutes()
    made.record(ONE, UNKNOWN, ["a", "b"])
    made.record(OTHER, UNKNOWN, ["b"])
    made.remove_owner(ONE)
    assert tables(made) == {"public/b", "local/b"}
    assert {name for _, name in made.pop_released()} == {"public/a", "local/a"}
    made.remove_owner(OTHER)
    assert {name for _, name in made.pop_released()} == {"public/b", "local/b"}


def test_host_that_is_retained_again_is_not_released() -> None:
    made = InheritedRoutes()
    made.record(ONE, UNKNOWN, ["a"])
    made.record(ONE, IN_PART, ["a"])
    assert not made.has_released


def test_cluster_local_owner_retains_no_public_tables() -> None:
    made = InheritedRoutes()
    made.record(ONE, PrunePolicy(everything=True, remove_public=True), ["a"])
    assert tables(made) == {"local/a"}
    made.record(OTHER, UNKNOWN, ["b"])
    assert tables(made) == {"local/a", "local/b", "public/b"}
    made.record(ONE, HIDDEN, ["b"])
    assert tables(made) == {"local/b"}


def test_published_table_is_not_inherited() -> None:
    made = InheritedRoutes()
    made.record(ONE, UNKNOWN, ["a"])
    made.mark_published("public/a")
    assert tables(made) == {"local/a"}


def test_inherited_tables_may_target_their_namespace_and_external_hosts() -> None:
    near, far, outside = Service("ns", "x"), Service("elsewhere", "x"), External("gw.example.com")
    made = InheritedRoutes()
    targets = (near, far, outside)
    assert not any(map(made.may_target, targets))
    made.record(ONE, UNKNOWN, ["a"])
    made.record(OTHER, UNKNOWN, ["b"])
    assert list(filter(made.may_target, targets)) == [near, outside]
    made.remove_owner(ONE)
    assert not made.has_tables(ONE)
    assert list(filter(made.may_target, targets)) == [near, outside]
    made.record(OTHER, PrunePolicy(), [])
    assert not any(map(made.may_target, targets))


def test_owner_without_hosts_retains_nothing() -> None:
    made = InheritedRoutes()
    made.record(ONE, UNKNOWN, [])
    assert not made
    assert not made.has_tables(ONE)
