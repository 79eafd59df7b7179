"""The stable version's recorded answers, and the memory that they may take."""

import pytest

from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response
from ingressctl.api.refs import Ref
from ingressctl.cluster.rollouts.comparison import recordings
from ingressctl.cluster.rollouts.comparison.recordings import NoMemoryError, Recordings

REQUEST = Request(b"{}", source="rows")


def name(namespace, service="iris"):
    return Ref("serving.kserve.io", "InferenceService", namespace, service)


@pytest.mark.asyncio
async def test_a_request_is_repeated_only_until_it_has_succeeded():
    responses = [Response(503), Response(200, b"1"), Response(200, b"2")]

    async def send():
        return responses.pop(0)

    recording = Recordings().start(name("a"), "v1")
    statuses = [(await recording.record(REQUEST, send)).status for _ in range(3)]
    assert (statuses, recording.replay(REQUEST).content) == ([503, 200, 200], b"1")


def test_only_a_complete_recording_of_the_same_version_is_used():
    kept = Recordings()
    recording = kept.start(name("a"), "v1")
    assert kept.get(name("a"), "v1") is None
    recording.is_complete = True
    assert (kept.get(name("a"), "v1"), kept.get(name("a"), "v2")) == (recording, None)


def test_one_namespace_cannot_take_the_memory_of_another(monkeypatch):
    monkeypatch.setattr(recordings, "MAX_BYTES_PER_NAMESPACE", 3)
    kept = Recordings()
    kept.start(name("a"), "v1").start([REQUEST])
    with pytest.raises(NoMemoryError, match="use fewer requests"):
        kept.start(name("a", "other"), "v1").start([REQUEST])
    kept.start(name("b"), "v1").start([REQUEST])
