"""Delta xDS sessions: make-before-break ordering and NACKs."""

from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.resource_store import Nack, ResourceStore
from ingressctl.proxy.xds.session import BATCH_SIZE, DeltaSession
from tests.unit.proxy.xds.dialogue import Dialogue, started

TABLES = (names.SCOPE, names.ROUTES)


def test_empty_store_sends_an_initial_response() -> None:
    """Envoy waits for the first answer of each type before it serves."""
    dialogue = Dialogue()
    dialogue.ask(names.CLUSTER)
    assert dialogue.sent() == [(names.CLUSTER, [], [])]
    assert dialogue.session.idle


def test_routes_wait_until_their_cluster_has_endpoints() -> None:
    dialogue = started()
    dialogue.change((names.CLUSTER, "b"), (names.ENDPOINTS, "b"), (names.ROUTES, "a"))
    assert dialogue.settle() == [(names.CLUSTER, ["b"], [])]
    assert not dialogue.session.idle
    dialogue.ask(names.ENDPOINTS, "b")
    assert dialogue.settle() == [(names.ENDPOINTS, ["b"], []), (names.ROUTES, ["a"], [])]
    assert dialogue.session.idle


def test_a_change_of_routes_alone_is_sent_at_once() -> None:
    dialogue = started()
    dialogue.change((names.ROUTES, "a"))
    assert [response.type_url for response in dialogue.answers()] == [names.ROUTES]


def test_routes_are_removed_before_their_clusters() -> None:
    dialogue = started()
    keys = [(kind, "a") for kind in (names.CLUSTER, names.ENDPOINTS, names.SCOPE, names.ROUTES)]
    dialogue.change(*keys, body=None)
    kinds = [kind for kind, _, gone in dialogue.settle() if gone]
    assert kinds == [names.SCOPE, names.ROUTES, names.CLUSTER, names.ENDPOINTS]


def test_a_cluster_stays_while_the_routes_away_from_it_are_not_acknowledged() -> None:
    dialogue = started()
    dialogue.change((names.ROUTES, "a"))
    dialogue.change((names.CLUSTER, "a"), body=None)
    (routes,) = dialogue.answers()
    assert dialogue.answers() == []
    dialogue.accept(routes)
    assert [response.removed_resources for response in dialogue.answers()] == [["a"]]


def test_nacked_cluster_holds_back_its_routes() -> None:
    """The last accepted routes stay in use, and the next change is sent again."""
    dialogue = started()
    dialogue.change((names.CLUSTER, "b"), (names.ENDPOINTS, "b"), (names.ROUTES, "a"))
    (cluster,) = dialogue.answers()
    dialogue.accept(cluster, error="bad cluster")
    assert dialogue.refused == [Nack(names.CLUSTER, ("b",), "bad cluster")]
    assert dialogue.answers() == []
    dialogue.change((names.CLUSTER, "b"), body=b"3")
    dialogue.settle()
    dialogue.ask(names.ENDPOINTS, "b")
    assert (names.ROUTES, ["a"], []) in dialogue.settle()


def test_unknown_resource_is_reported_as_removed() -> None:
    dialogue = started()
    dialogue.ask(names.ROUTES, "nobody")
    assert dialogue.settle() == [(names.ROUTES, [], ["nobody"])]
    dialogue.change((names.ROUTES, "nobody"))
    assert dialogue.settle() == [(names.ROUTES, ["nobody"], [])]


def test_after_a_reconnect_only_news_are_sent() -> None:
    dialogue = started()
    have = {"a": dialogue.store.versions[names.CLUSTER, "a"]}
    again = DeltaSession(dialogue.store, dialogue.refused.append)
    dialogue.session = again
    dialogue.ask(names.CLUSTER, have=have)
    assert dialogue.settle() == [(names.CLUSTER, [], [])]
    dialogue.change((names.CLUSTER, "a"))
    assert dialogue.settle() == [(names.CLUSTER, ["a"], [])]


def test_inherited_resources_are_not_removed_from_a_reconnecting_envoy() -> None:
    reported: list[tuple[str, ...]] = []
    dialogue = Dialogue(here=names.SCOPE)
    dialogue.store.inherited = {(kind, name) for kind in TABLES for name in ("left", "here")}
    dialogue.session = DeltaSession(
        dialogue.store, dialogue.refused.append, on_reconnect=reported.append
    )
    dialogue.ask(names.CLUSTER, have={"c": "1"})
    dialogue.ask(names.SCOPE, have={"left": "1", "here": "1", "gone": "1"})
    dialogue.ask(names.ROUTES, "left", have={"left": "1"})
    assert reported == [("c",)]
    assert dialogue.settle() == [
        (names.CLUSTER, [], []),
        (names.SCOPE, ["here"], []),
        (names.SCOPE, [], ["gone"]),
        (names.CLUSTER, [], ["c"]),
    ]
    dialogue.store.inherited = set()
    for name in ("left", "here", "never"):
        for kind in TABLES:
            dialogue.session.release_inherited(kind, name)
    assert dialogue.settle() == [(names.SCOPE, [], ["left"]), (names.ROUTES, [], ["left"])]


def test_large_updates_are_batched() -> None:
    dialogue = Dialogue()
    for number in range(BATCH_SIZE + 1):
        dialogue.store.apply((names.SCOPE, str(number)), b"1")
    dialogue.ask(names.SCOPE)
    assert [len(present) for _, present, _ in dialogue.settle()] == [BATCH_SIZE, 1]


def test_unsubscribed_resources_are_not_sent() -> None:
    dialogue = started()
    dialogue.change((names.ROUTES, "other"), (names.ENDPOINTS, "other"))
    assert dialogue.settle() == []
    assert dialogue.session.idle


def test_versions_mean_the_same_in_every_process() -> None:
    """A replica then need not resend what another replica has sent."""
    one, other = ResourceStore(), ResourceStore()
    one.apply((names.ROUTES, "before"), b"0")
    for store in (one, other):
        store.apply((names.ROUTES, "a"), b"same")
    assert one.versions[names.ROUTES, "a"] == other.versions[names.ROUTES, "a"]
    other.apply((names.ROUTES, "a"), b"different")
    assert one.versions[names.ROUTES, "a"] != other.versions[names.ROUTES, "a"]


def reconnected(dialogue: Dialogue) -> None:
    """A new process with the same store, to which Envoy reports its current resources."""
    versions = dict(dialogue.store.versions)
    dialogue.session = DeltaSession(dialogue.store, dialogue.refused.append)
    for kind in (names.CLUSTER, names.ENDPOINTS, names.SCOPE, names.ROUTES):
        wanted = ("a",) if kind in (names.ENDPOINTS, names.ROUTES) else ()
        dialogue.ask(kind, *wanted, have={"a": versions[kind, "a"]})


def test_after_a_reconnect_named_resources_are_not_sent_again_either() -> None:
    dialogue = started()
    reconnected(dialogue)
    assert {(tuple(new), tuple(gone)) for _, new, gone in dialogue.settle()} == {((), ())}
    assert dialogue.session.first_unacked is None


def test_resources_deleted_while_disconnected_are_removed_on_reconnect() -> None:
    dialogue = started()
    have = {"a": dialogue.store.versions[names.SCOPE, "a"], "old": "of another process"}
    dialogue.session = DeltaSession(dialogue.store, dialogue.refused.append)
    dialogue.ask(names.SCOPE, have=have)
    assert (names.SCOPE, [], ["old"]) in dialogue.settle()


def test_first_unacked_revision_is_tracked() -> None:
    dialogue = started()
    dialogue.store.revision = 1
    dialogue.change((names.ROUTES, "a"))
    dialogue.store.revision = 2
    dialogue.change((names.CLUSTER, "a"))
    assert dialogue.session.first_unacked == 1
    for response in dialogue.answers():
        dialogue.accept(response)
    assert dialogue.session.first_unacked == 1
    dialogue.settle()
    assert dialogue.session.first_unacked is None


def test_acked_versions_are_tracked() -> None:
    dialogue = started()
    old = dialogue.store.get_version(names.ROUTES, "a")
    assert not dialogue.lacks(old)
    dialogue.change((names.ROUTES, "a"))
    fresh = dialogue.store.get_version(names.ROUTES, "a")
    (table,) = dialogue.answers()
    assert dialogue.lacks(fresh)
    dialogue.accept(table)
    assert not dialogue.lacks(fresh)
    assert dialogue.lacks(old)
    assert not dialogue.lacks(fresh._replace(name="b"))


def test_removal_completes_when_acked() -> None:
    dialogue = started()
    dialogue.change((names.SCOPE, "a"), body=None)
    gone = dialogue.store.get_version(names.SCOPE, "a")
    (removal,) = dialogue.answers()
    assert dialogue.lacks(gone)
    dialogue.accept(removal)
    assert not dialogue.lacks(gone)


def test_new_scope_is_missing_until_its_table_is_acked() -> None:
    dialogue = started()
    dialogue.change((names.SCOPE, "b"), (names.ROUTES, "b"))
    scope = dialogue.store.get_version(names.SCOPE, "b")
    dialogue.settle()
    assert dialogue.lacks(scope)
    dialogue.ask(names.ROUTES, "b")
    dialogue.settle()
    assert not dialogue.lacks(scope)


def test_an_envoy_that_asked_for_nothing_yet_lacks_everything() -> None:
    dialogue = started()
    dialogue.session = DeltaSession(dialogue.store, dialogue.refused.append)
    assert dialogue.session.first_unacked == 0
    assert dialogue.lacks(dialogue.store.get_version(names.SCOPE, "a"))


def test_revision_with_a_new_scope_is_acked_with_its_table() -> None:
    dialogue = started()
    dialogue.store.revision = 7
    dialogue.change((names.SCOPE, "b"), (names.ROUTES, "b"))
    assert dialogue.settle() == [(names.SCOPE, ["b"], [])]
    assert dialogue.session.first_unacked == 7
    dialogue.ask(names.ROUTES, "b")
    dialogue.settle()
    assert dialogue.session.first_unacked is None


def test_nack_lasts_until_the_resource_changes() -> None:
    dialogue = started()
    dialogue.store.revision = 3
    dialogue.change((names.ROUTES, "a"))
    (table,) = dialogue.answers()
    dialogue.accept(table, error="bad table")
    assert dialogue.session.has_nacked(3)
    dialogue.change((names.ROUTES, "a"), body=b"3")
    dialogue.settle()
    assert not dialogue.session.has_nacked(3)


def test_nack_blocks_only_its_own_revision() -> None:
    """Otherwise one invalid object would keep all other services from becoming Ready."""
    dialogue = started()
    dialogue.store.revision = 3
    dialogue.change((names.ROUTES, "a"))
    (table,) = dialogue.answers()
    dialogue.accept(table, error="bad table")
    dialogue.store.revision = 4
    dialogue.change((names.CLUSTER, "a"))
    dialogue.settle()
    assert dialogue.session.first_unacked is None
    assert not dialogue.session.has_nacked(4)


def test_of_several_resources_only_the_refused_one_stays_behind() -> None:
    dialogue = started()
    dialogue.change((names.CLUSTER, "b"), (names.CLUSTER, "c"))
    (both,) = dialogue.answers()
    dialogue.accept(both, error="one of them")
    assert dialogue.refused == []
    for response in dialogue.answers():
        (resource,) = response.resources
        dialogue.accept(response, error="bad" if resource.name == "b" else "")
    assert dialogue.refused == [Nack(names.CLUSTER, ("b",), "bad")]


def test_endpoints_of_a_changed_cluster_are_sent_again() -> None:
    """Envoy warms a changed cluster again, and waits for its endpoints."""
    dialogue = started()
    dialogue.change((names.CLUSTER, "a"))
    assert dialogue.settle() == [(names.CLUSTER, ["a"], []), (names.ENDPOINTS, ["a"], [])]


def test_a_cluster_waits_for_the_end_of_its_requests() -> None:
    dialogue = started()
    dialogue.session = DeltaSession(dialogue.store, dialogue.refused.append, drains=True)
    for kind in (names.CLUSTER, names.ENDPOINTS, names.SCOPE, names.ROUTES):
        dialogue.ask(kind, *(("a",) if kind in (names.ENDPOINTS, names.ROUTES) else ()))
    dialogue.settle()
    for kind in (names.CLUSTER, names.ENDPOINTS, names.SCOPE, names.ROUTES):
        dialogue.change((kind, "a"), body=None)
    assert dialogue.session.draining == frozenset()
    assert [kind for kind, _, gone in dialogue.settle() if gone] == [names.SCOPE, names.ROUTES]
    assert dialogue.session.draining == {"a"}
    assert dialogue.session.has_cluster("a")
    assert dialogue.session.first_unacked is None
    dialogue.session.mark_drained(["a"])
    assert [kind for kind, _, gone in dialogue.settle() if gone] == [
        names.CLUSTER,
        names.ENDPOINTS,
    ]
    assert not dialogue.session.has_cluster("a")


def test_a_rejected_certificate_is_not_quoted_and_blocks_no_route() -> None:
    dialogue = started()
    dialogue.ask(names.SECRET, "public/a")
    dialogue.change((names.SECRET, "public/a"))
    (response,) = dialogue.answers()
    dialogue.change((names.ROUTES, "a"))
    dialogue.accept(response, "invalid secret: -----BEGIN PRIVATE KEY-----")
    (nack,) = dialogue.refused
    assert nack.names == ("public/a",)
    assert "PRIVATE" not in nack.message
    assert dialogue.settle() == [(names.ROUTES, ["a"], [])]


def test_a_change_during_a_send_is_not_mistaken_for_a_removal() -> None:
    dialogue = started()
    dialogue.ask(names.ROUTES, "b")
    dialogue.change((names.ROUTES, "b"))
    responses = dialogue.session.build_responses()
    dialogue.accept(next(responses))
    dialogue.change((names.ROUTES, "a"))
    assert list(responses) == []
    assert dialogue.settle() == [(names.ROUTES, ["a"], [])]


def test_a_cluster_removed_while_it_warms_blocks_nothing() -> None:
    dialogue, keys = started(), [(kind, "b") for kind in (names.CLUSTER, names.ENDPOINTS)]
    dialogue.change(*keys)
    (cluster,) = dialogue.answers()
    dialogue.change(*keys, body=None)
    dialogue.change((names.ROUTES, "a"))
    dialogue.ask(names.ENDPOINTS, "b")
    assert dialogue.sent() == [(names.ENDPOINTS, [], ["b"])]
    dialogue.accept(cluster)
    assert dialogue.settle() == [(names.ROUTES, ["a"], []), (names.CLUSTER, [], ["b"])]
