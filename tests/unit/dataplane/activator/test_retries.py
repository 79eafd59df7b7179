"""Requests that Envoy returns to the activator because their pod refused the connection."""

import asyncio

from envoy.service.ext_proc.v3.external_processor_pb2 import ProcessingRequest, ProcessingResponse

from ingressctl.dataplane.activator.in_cluster.request_handler import RequestHandler
from ingressctl.dataplane.activator.in_cluster.revision_table import QueueSettings, RevisionTable
from ingressctl.extensions.serving.activator import header_protocol, sidecar
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import (
    Pods,
    RevisionSpec,
    RevisionState,
    Timeouts,
)
from tests.apiserver.replica import TIMEOUT_SECONDS


class Source:
    is_synced = True

    def __init__(self):
        self.state = RevisionState(RevisionSpec(Timeouts(300)), Pods(frozenset({"pod:8012"})))

    def get(self, key):
        self.key = key
        return self.state

    def subscribe(self, on_change):
        self.on_change = on_change

    def delete(self):
        self.state = None
        self.on_change(self.key)


class Call:
    def __init__(self, headers, metadata=()):
        self.metadata, self._requests, self._responses = metadata, asyncio.Queue(), asyncio.Queue()
        values = [{"key": key, "raw_value": value} for key, value in headers.items()]
        message = {"headers": {"headers": values}, "end_of_stream": True}
        request = ProcessingRequest(request_headers=message)
        self._requests.put_nowait(request.SerializeToString())
        self.read, self.write = self._requests.get, self._responses.put_nowait

    async def wait_for_response(self):
        async with asyncio.timeout(TIMEOUT_SECONDS):
            return ProcessingResponse.FromString(await self._responses.get())


async def pass_probe(address, state):
    return ProbeOutcome.HEALTHY


async def test_a_retry_for_a_deleted_revision_is_refused_and_leaves_no_series():
    source = Source()
    table = RevisionTable(source, pass_probe, QueueSettings())
    handler = RequestHandler(table, lambda *_: None)
    first = Call({header_protocol.HOST: b"model.team.svc"})
    async with asyncio.TaskGroup() as tasks:
        serving = tasks.create_task(handler.handle(first))
        changes = (await first.wait_for_response()).request_headers.response.header_mutation
        source.delete()

        headers = {header.header.key: header.header.raw_value for header in changes.set_headers}
        retry = Call(headers, {sidecar.RETRY_METADATA: "true"})
        tasks.create_task(handler.handle(retry))
        refusal = (await retry.wait_for_response()).immediate_response
        serving.cancel()

    assert (refusal.status.code, refusal.body) == (503, b"model.team: the revision was deleted")
    assert b"model" not in table.metrics.render()
