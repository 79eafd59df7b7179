"""Tracking acknowledgements by the Envoys of other replicas."""

import pytest

from ingressctl.core.model import Service
from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.drain import MAX_DRAIN_SECONDS
from ingressctl.proxy.xds.peer_acks import VERSION_SKEW_SECONDS, PeerAckTracker
from ingressctl.proxy.xds.resource_store import VersionedResource

TABLE = VersionedResource(names.ROUTES, "a", "1")
CLUSTER = VersionedResource(names.CLUSTER, "ns/a:80", "1")
GONE = CLUSTER._replace(version="")
NOTHING: frozenset[VersionedResource] = frozenset()


class Watched:
    """The changes of one process, with a clock that the test advances."""

    def __init__(self, ack_timeout: float = 5.0, away: float = 15.0) -> None:
        self.now = 1000.0
        self.elsewhere = PeerAckTracker(ack_timeout, away, lambda: self.now)

    def ask(self, later: float = 0.0, **answers: frozenset[VersionedResource] | None) -> bool:
        self.now += later
        return self.elsewhere.handle_responses(self.elsewhere.build_query(), answers)


@pytest.fixture
def watched() -> Watched:
    made = Watched()
    made.elsewhere.record([TABLE], 1)
    return made


def test_change_is_acked_when_every_peer_acks_it(watched: Watched) -> None:
    assert not watched.ask(one=NOTHING, other=frozenset({TABLE}))
    assert watched.elsewhere.first_unacked == 1
    assert watched.ask(one=NOTHING, other=NOTHING)
    assert watched.elsewhere.first_unacked is None


def test_response_about_a_superseded_version_is_ignored(watched: Watched) -> None:
    asked = watched.elsewhere.build_query()
    watched.elsewhere.record([TABLE._replace(version="2")], 7)
    assert not watched.elsewhere.handle_responses(asked, {"one": NOTHING})
    assert watched.elsewhere.first_unacked == 1
    assert watched.ask(one=NOTHING)


def test_unreachable_peer_is_waited_for_until_a_timeout(watched: Watched) -> None:
    """The peer may be an older release, blocked by a NetworkPolicy, or missing from DNS."""
    for answers in ({"one": None}, {}):
        watched.elsewhere.record([TABLE], 1)
        assert not watched.ask(4.9, **answers)
        assert watched.ask(0.2, **answers)


def test_envoys_of_a_silent_replica_get_time_to_reconnect(watched: Watched) -> None:
    watched.ask(one=NOTHING, other=NOTHING)
    watched.elsewhere.record([TABLE], 2)
    assert not watched.ask(one=NOTHING, other=None)
    assert not watched.ask(14.0, one=NOTHING)
    assert watched.ask(1.1, one=NOTHING)


def test_a_cluster_is_known_until_its_requests_have_ended_everywhere() -> None:
    watched = Watched()
    watched.elsewhere.record([GONE, VersionedResource(names.ENDPOINTS, GONE.name, "")], 3)
    assert watched.elsewhere.first_unacked is None
    assert not watched.ask(MAX_DRAIN_SECONDS - 1, one=frozenset({GONE}))
    assert watched.elsewhere.has_any_cluster([GONE.name])
    assert watched.ask(one=NOTHING)
    assert not watched.elsewhere.has_any_cluster([GONE.name])


def test_a_cluster_that_is_there_again_is_not_waited_for() -> None:
    watched = Watched()
    watched.elsewhere.record([GONE], 3)
    watched.elsewhere.record([CLUSTER], 4)
    assert not watched.elsewhere.has_any_cluster([GONE.name])
    assert watched.elsewhere.first_unacked == 4


def test_version_skew_between_replicas_times_out(watched: Watched) -> None:
    """Replicas of different releases never agree on versions during an upgrade."""
    lacking = frozenset({TABLE})
    assert not watched.ask(VERSION_SKEW_SECONDS - 1, one=lacking)
    assert watched.ask(2, one=lacking)


def test_repeated_changes_do_not_extend_the_timeout(watched: Watched) -> None:
    """Endpoints may change continuously while replicas of two releases disagree."""
    for version in ("2", "3", "4"):
        state = TABLE._replace(version=version)
        watched.elsewhere.record([state], int(version))
        ended = watched.ask(VERSION_SKEW_SECONDS / 2.5, one=frozenset({state}))
        assert ended == (version == "4")


def test_response_about_a_recreated_resource_is_ignored(watched: Watched) -> None:
    """The resource is deleted and recreated while one query is in flight."""
    asked = watched.elsewhere.build_query()
    watched.now += 0.1
    watched.elsewhere.record([TABLE._replace(version="")], 2)
    watched.elsewhere.record([TABLE], 3)
    assert not watched.elsewhere.handle_responses(asked, {"one": NOTHING})
    assert watched.ask(one=NOTHING)


def test_draining_clusters_of_peers_are_tracked(watched: Watched) -> None:
    """A cluster may have been removed before this process started."""
    assert watched.elsewhere.set_draining([GONE.name, "a stranger's"])
    assert watched.elsewhere.draining == {Service("ns", "a")}
    assert not watched.elsewhere.set_draining([GONE.name])
    assert watched.elsewhere.set_draining([])
    assert not watched.elsewhere.draining
