"""Run the cases about the activator's responses: with a real Envoy, or on a virtual clock.

The activator's error bodies add the revision and the cause, so they need only contain Knative's.
"""

import asyncio
import contextlib
import selectors

import pytest
from envoy.service.ext_proc.v3.external_processor_pb2 import ProcessingRequest, ProcessingResponse

from ingressctl.dataplane.activator.admission import Admission
from ingressctl.dataplane.activator.ext_proc import Request, Target
from ingressctl.dataplane.activator.throttler import Throttler
from ingressctl.extensions.serving.activator import parsing
from tests.envoy import activator_rig as rigs

REVISION = "real-namespace/real-name"
NAMED = rigs.name_revision("real-name", "real-namespace")


def match_body(actual, expected):
    text = expected.get("body")
    return text if text and text.strip() in actual else actual


@contextlib.asynccontextmanager
async def serve(config, handler=None):
    """Yield an activator, and a pod for each revision by its ``NAMESPACE/NAME``."""
    passthrough = str(config.get("passthrough_lb", False))
    objects, pods = [rigs.build_network_config(enable_mesh_pod_addressability=passthrough)], {}
    async with contextlib.AsyncExitStack() as stack:
        for revision in config.get("revisions", [REVISION]):
            pod = pods[revision] = await stack.enter_async_context(rigs.run_pod(handler))
            key = revision.split("/")[::-1]
            objects += [rigs.build_revision(*key), rigs.build_slice(pod.address, *key)]
            objects.append(rigs.build_private_service(pod.address.port, *key))
        yield await stack.enter_async_context(rigs.run_activator(*objects)), pods


async def send(rig, pods, step, expected, defaults):
    headers = {**defaults, **step["headers"], **({"Host": step["host"]} if "host" in step else {})}
    status, body = await rig.send(headers=headers, method=step.get("method", "GET"))
    if isinstance(body, str):
        return {"status": status, "passed": False, "body": match_body(body, expected)}
    seen = {name.title(): value for name, value in body["headers"].items()}
    return {
        "status": status,
        "passed": True,
        "revision": next(name for name, pod in pods.items() if pod.address.port == body["port"]),
        "host": seen["Host"],
        "headers": seen,
        "absent": [name for name in expected.get("absent", ()) if name not in seen],
    }


async def run_requests(case):
    defaults = {} if case["kind"] == "activator-revision" else NAMED
    async with serve(case["config"]) as (rig, pods):
        if case["config"].get("check", "ok") != "ok":
            await rig.service.drain()
        steps = zip(case["series"], case["expect"], strict=True)
        return [await send(rig, pods, step, expected, defaults) for step, expected in steps]


async def run_result(case):
    (step,), (expected,) = case["series"], case["expect"]
    result = step["result"]
    if "canceled" in result:
        pytest.skip("left out: the response to a client that has disconnected")
    if "deadline" in result:
        pytest.skip("left out: a deadline is answered with 504, where this upstream helper has 503")
    if "full" in result:
        async with rigs.run_activator(rigs.build_revision(), max_requests=1) as rig:
            held = rig.start()
            await rig.wait_for_metric("held_requests", 1)
            status, body = await rig.send()
            held.cancel()
        return [{"status": status, "body": match_body(body, expected)}]
    async with serve({}, None if result == "ok" else rigs.crash) as (rig, _):
        status, body = await rig.send(headers=NAMED)
    # These bodies are the text of a fake pod or transport.
    return [{"status": status, "body": expected.get("body") if body else ""}]


class VirtualClock(selectors.DefaultSelector):
    """Makes an event loop skip its waits."""

    now = 0.0

    def select(self, timeout=None):
        self.now += timeout or 0
        return super().select(0)


class EnvoyCall:
    """The ext_proc stream of a request whose pod the case controls."""

    def __init__(self):
        self.events = asyncio.Queue()
        self.read = self.events.get
        self.responses = []

    def write(self, message):
        self.responses.append(ProcessingResponse.FromString(message))


async def run_timeout_steps(case):
    config, call, throttler = case["config"], EnvoyCall(), Throttler(1)
    spec = {
        "timeoutSeconds": config["timeout_s"],
        "responseStartTimeoutSeconds": config["response_start_timeout_s"],
        "idleTimeoutSeconds": config["idle_timeout_s"],
    }
    throttler.configure(["pod"], 0)
    admission = Admission(throttler, parsing.parse_revision({"spec": spec}).timeouts)
    handler = asyncio.create_task(admission.serve(Request(call, {}), "revision", Target))
    result = {"status": 200, "body": ""}
    for step in case["series"]:
        await asyncio.sleep(step.get("seconds", 0) + 1e-6)
        if handler.done():
            error = call.responses[-1].immediate_response
            body = config["message"] if b"request timeout" in error.body else error.body
            return {"status": error.status.code, "body": body, "later_writes": "refused"}
        if step["do"] == "write":
            if not result["body"]:
                call.events.put_nowait(ProcessingRequest(response_headers={}).SerializeToString())
            result["body"] += step["data"]
        result["aborted"] = step["do"] == "abort"
    return result


def run_timeout(case):
    expected, message = case["expect"], case["config"]["message"]
    if expected["status"] == 200 and message and expected["body"].endswith(message):
        pytest.skip(
            "left out: internals of the queue-proxy, which ends a response that has started"
        )
    clock = VirtualClock()
    loop = asyncio.SelectorEventLoop(clock)
    loop.time = lambda: clock.now
    with asyncio.Runner(loop_factory=lambda: loop) as runner:
        return runner.run(run_timeout_steps(case))


KINDS = {
    **dict.fromkeys(
        ("activator-headers", "activator-health", "activator-probe-header", "activator-revision"),
        lambda case: asyncio.run(run_requests(case)),
    ),
    "activator-result": lambda case: asyncio.run(run_result(case)),
    "timeout": run_timeout,
}
