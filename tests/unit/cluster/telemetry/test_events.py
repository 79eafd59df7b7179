"""Deduplication and format of Events."""

import asyncio

import pytest

from ingressctl.api.refs import Raw
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.core.results.outcome import Event
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer

pytestmark = pytest.mark.virtual_clock

IRIS = builders.service("iris", uid="1")
FAILED = Event("Warning", "Failed", "failed")


async def notes(server: ApiServer, client: RestClient, *emitted: tuple[Raw, Event]) -> list[str]:

    def stored() -> list[str]:
        return [event["note"] for event in server.list_events()]

    recorder = EventRecorder(client, controller="c", instance="i", may_write=lambda: True)
    for obj, event in (*emitted, (IRIS, Event("Normal", "End", "end"))):
        recorder.record(obj, event)
    writing = asyncio.create_task(recorder.run())
    await eventually("the last one", lambda: "end" in stored())
    writing.cancel()
    return stored()[:-1]


async def test_event_repeats_only_after_another_event_of_its_topic(
    server: ApiServer, client: RestClient
) -> None:
    up, down = (Event("Normal", "Turned", text, topic="Ready") for text in ("up", "down"))
    emitted = ((IRIS, event) for event in (up, FAILED, up, down, FAILED, up))
    assert await notes(server, client, *emitted) == ["up", "failed", "down", "up"]


async def test_recreated_object_gets_its_own_events(server: ApiServer, client: RestClient) -> None:
    emitted = ((obj, FAILED) for obj in (IRIS, IRIS, builders.service("iris", uid="2")))
    assert await notes(server, client, *emitted) == ["failed", "failed"]


async def test_a_note_is_cut_by_bytes_and_between_letters(
    server: ApiServer, client: RestClient
) -> None:
    long = Event("Warning", "Failed", "€" * 1024)
    assert await notes(server, client, (IRIS, long)) == ["€" * (1024 // 3)]
