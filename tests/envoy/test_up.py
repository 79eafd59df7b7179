"""`up` serves the routes of its files, and applies edits until it is stopped."""

import asyncio
import json
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import loader, overlay
from ingressctl.providers.envoy import config_dump
from ingressctl.providers.envoy.routing import table_reader
from ingressctl.proxy.local import backends
from ingressctl.proxy.local.backend_manager import LoadedInput
from ingressctl.proxy.local.envoy import EnvoyError
from ingressctl.proxy.local.up import UpOptions, UpRunner
from ingressctl.reconcile import registry
from tests import tiers, worlds
from tests.envoy.local_proxy import TIMEOUT_SECONDS, Running, manifest, running

SEED = 3
"""Seconds until a test gives up: the machine may be busy, and nothing is measured here."""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "world.yaml"
    path.write_text(manifest())
    return path


async def test_routes_of_a_file_are_served_by_stubs(file: Path) -> None:
    async with running(file) as run:
        status, seen = await run.get("m-ns.example.com")
    assert (status, seen["service"], seen["namespace"]) == (200, "m-predictor", "ns")


async def test_an_edit_that_changes_no_route_is_acknowledged(file: Path) -> None:
    async with running(file) as run:
        file.write_text(manifest() + "# a comment\n")
        await run.wait_for_log("read the files again; the routes are unchanged")


async def test_a_changed_file_is_served(file: Path) -> None:
    async with running(file) as run:
        file.write_text(manifest(domain="example.org"))
        await run.status_becomes("m-ns.example.org", 200)
        await run.status_becomes("m-ns.example.com", 404)
        await run.wait_for_log(
            "serving 2 hosts; added: m-ns.example.org, m-predictor-ns.example.org; "
        )
        assert "removed: m-ns.example.com, m-predictor-ns.example.com" in run.lines[-1]


@pytest.mark.parametrize(
    ("text", "message"),
    tiers.sample(
        [
            ("a: [", "world.yaml"),
            ("\0", "binary"),
            ("", "no objects"),
            (manifest().replace("spec:\n  predictor:", "spec:\n  predictr:"), "predictor"),
        ],
        2,
    ),
)
async def test_a_broken_file_is_refused_while_the_last_good_one_is_served(
    file: Path, text: str, message: str
) -> None:
    async with running(file) as run:
        file.write_text(text)
        await run.until(lambda: any(line.startswith("rejected") for line in run.lines))
        refusal = next(line for line in run.lines if line.startswith("rejected"))
        assert message in refusal
        assert (await run.get("m-ns.example.com"))[0] == 200
        file.write_text(manifest(domain="example.org"))
        await run.status_becomes("m-ns.example.org", 200)


LOCAL = "networking.kserve.io/visibility: cluster-local"


async def test_recovery_from_invalid_files_is_reported(file: Path) -> None:
    """Recovery is reported even if the fixed files yield the routes that are already served."""
    async with running(file) as run:
        file.write_text("a: [")
        await run.wait_for_log("rejected: ")
        file.write_text(manifest())
        await run.wait_for_log("the files are valid again")


WAITING = """
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata: {name: g, namespace: ns}
spec: {nodes: {root: {routerType: Sequence, steps: [{serviceName: absent}]}}}
"""


@pytest.mark.parametrize(
    ("old", "new", "message"),
    tiers.sample(
        [
            (
                "  namespace: ns\nspec:\n  predictor",
                f"  labels: {{{LOCAL}}}\n  namespace: ns\nspec:\n  predictor",
                "is reachable only inside the cluster",
            ),
            ("status: 'True'", "status: 'False'\n    message: no room", "has no route: "),
            (
                "kind: InferenceService",
                "kind: Other",
                "contain no InferenceService or InferenceGraph",
            ),
            (
                manifest(),
                WAITING,
                "InferenceGraph ns/g has no route: Ready is False",
            ),
        ],
        2,
    ),
)
async def test_warning_explains_why_no_host_is_served(
    file: Path, old: str, new: str, message: str
) -> None:
    assert old in manifest()
    file.write_text(manifest().replace(old, new))
    async with running(file) as run:
        await run.wait_for_log("serving 0 hosts")
        (start,) = [line for line in run.lines if line.startswith("warning: no host is served")]
        after = run.lines[run.lines.index(start) :]
        assert any(message in line for line in after)


async def test_unused_backend_flag_is_reported(file: Path) -> None:
    overrides = tuple(map(backends.parse, ("nope=127.0.0.1:9", "m-predictor=127.0.0.1:9")))
    async with running(file, stub=False, backends=overrides) as run:
        assert [line for line in run.lines if "no route targets" in line] == [
            "warning: --backend nope: no route targets this Service"
        ]


async def test_one_service_that_fails_does_not_keep_others_from_being_served(file: Path) -> None:
    """At startup it is reported and skipped. Once it is served, an invalid edit is rejected."""
    bad = yaml.safe_load(BAD)
    file.write_text(manifest() + "---\n" + yaml.safe_dump(bad))
    async with running(file) as run:
        assert (await run.get("m-ns.example.com"))[0] == 200
        assert any("not served" in line and "ns/bad" in line for line in run.lines)
        bad["metadata"]["name"] = "m"
        file.write_text(manifest() + "---\n" + yaml.safe_dump(bad))
        await run.until(lambda: any(line.startswith("rejected") for line in run.lines))
        assert (await run.get("m-ns.example.com"))[0] == 200


BAD = """
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: bad, namespace: ns}
spec: {predictor: {model: {modelFormat: {name: unheard-of}}}}
"""


async def test_host_conflict_is_reported_and_the_older_service_wins(file: Path) -> None:
    """The hyphen in the domain template gives two services the same host."""
    other = yaml.safe_load(BAD)
    other["metadata"] = {
        "name": "a-b",
        "namespace": "c",
        "creationTimestamp": "2026-01-01T00:00:00Z",
    }
    other["spec"] = {"predictor": {"containers": [{"name": "kserve-container", "image": "m"}]}}
    again = {**other, "metadata": {"name": "a", "namespace": "b-c"}}
    file.write_text("---\n".join([manifest(), yaml.safe_dump(other), yaml.safe_dump(again)]))
    async with running(file) as run:
        status, seen = await run.get("a-b-c.example.com")
        assert (status, seen["namespace"]) == (200, "c")
        assert any("IC2101" in line or "IC4201" in line for line in run.lines)


async def test_backend_flag_routes_to_a_local_server(file: Path) -> None:
    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        body = b'{"mine": true}'
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n")
        writer.write(f"Content-Length: {len(body)}\r\n\r\n".encode() + body)
        await writer.drain()
        writer.close()

    server = await asyncio.start_server(answer, "127.0.0.1", 0)
    port = server.sockets[0].getsockname()[1]
    overrides = backends.parse(f"m-predictor.ns=localhost:{port}")
    async with server, running(file, stub=False, backends=(overrides,)) as run:
        assert await run.get("m-ns.example.com") == (200, {"mine": True})


async def test_a_target_that_nothing_serves_is_named(file: Path) -> None:
    async with running(file, stub=False) as run:
        assert (await run.get("m-ns.example.com"))[0] == 503
        await run.until(lambda: any("--backend m-predictor.ns=" in line for line in run.lines))


async def test_endpoint_slices_of_the_files_are_used(file: Path, tmp_path: Path) -> None:
    async with running(file) as other:
        stubs = other.up.backend_manager.stubs
        assert stubs is not None
        address = stubs.get_address(next(iter(stubs._addresses)))
        assert address is not None
        slices = {
            "apiVersion": "discovery.k8s.io/v1",
            "kind": "EndpointSlice",
            "metadata": {
                "name": "m-predictor-x",
                "namespace": "ns",
                "labels": {"kubernetes.io/service-name": "m-predictor"},
            },
            "addressType": "IPv4",
            "endpoints": [
                {"addresses": [address.host], "conditions": {"ready": True}},
                {"addresses": ["192.0.2.1"], "conditions": {"ready": False}},
            ],
            "ports": [{"name": "http", "port": address.port}],
        }
        path = tmp_path / "sliced.yaml"
        path.write_text(manifest() + "---\n" + yaml.safe_dump(slices))
        async with running(path, stub=False) as run:
            for _ in range(5):
                assert (await run.get("m-ns.example.com"))[0] == 200


async def test_a_taken_port_is_named_with_a_remedy(file: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        run = Running(file, port=port)
        with pytest.raises(EnvoyError, match=rf"port {port} .*already in use.*--port"):
            await run.up.run(asyncio.Event())


async def test_nothing_is_left_after_the_end(file: Path) -> None:
    async with running(file) as run:
        assert run.up._gateway is not None
        pid, directory = run.up._gateway.envoy.pid, run.up._gateway.envoy.directory
        os.kill(pid, 0)
    assert not directory.exists()
    with pytest.raises(ProcessLookupError):
        os.kill(pid, 0)


async def test_an_envoy_that_dies_is_an_error(file: Path) -> None:
    async def kill(run: Running) -> None:
        assert run.up._gateway is not None
        os.kill(run.up._gateway.envoy.pid, signal.SIGKILL)

    run = Running(file)
    task = asyncio.create_task(run.up.run(asyncio.Event()))
    await run.until(
        lambda: any(line.startswith("serving ") and " at http" in line for line in run.lines)
    )
    await kill(run)
    with pytest.raises(EnvoyError, match="Envoy exited"):
        await task


PARENT = """
import asyncio, sys
from pathlib import Path
from tests.envoy.local_proxy import running
async def main():
    async with running(Path(sys.argv[1])) as run:
        print(run.up._gateway.envoy.pid, run.up._gateway.envoy.directory, flush=True)
        await asyncio.sleep(60)
asyncio.run(main())
"""


@pytest.mark.slow
async def test_a_killed_parent_leaves_no_envoy(file: Path) -> None:
    """The parent gets SIGKILL, which it cannot handle."""
    process = await asyncio.create_subprocess_exec(
        sys.executable, "-c", PARENT, str(file), stdout=subprocess.PIPE
    )
    assert process.stdout is not None
    words = (await process.stdout.readline()).split()
    pid, directory = int(words[0]), Path(words[1].decode())
    os.kill(pid, 0)
    process.kill()
    await process.wait()
    async with asyncio.timeout(TIMEOUT_SECONDS):
        while _lives(pid):
            await asyncio.sleep(0.02)
    for left in directory.iterdir():
        left.unlink()
    directory.rmdir()


def _lives(pid: int) -> bool:
    """Return whether the process is running. A zombie does not count."""
    try:
        return " Z " not in Path(f"/proc/{pid}/stat").read_text()
    except FileNotFoundError, ProcessLookupError:
        return False


def test_a_random_world_can_be_dumped() -> None:
    made = worlds.generate(SEED)
    documents = [loader.Document(obj, overlay.Origin("w")) for obj in made.objects]
    laid = overlay.build(Snapshot.of(()), documents, namespace="default")
    given = LoadedInput(laid, Settings(provider="envoy"), registry.load_providers())
    up = UpRunner(UpOptions(lambda: given, port=1), lambda _: None, lambda _: None, lambda _: [])
    resources = up.build_resources(up.load_routes())
    again = table_reader.read_route_configurations(
        config_dump.parse_route_configurations(config_dump.dump_resources(resources))
    )
    assert again == table_reader.read_resources(resources)
    assert again.hosts


async def test_the_suggested_request_is_served_beside_a_shared_host(file: Path) -> None:
    template = "/serving/{{ .Namespace }}/{{ .Name }}"
    ingress = json.dumps(
        {"ingressGateway": "a/b", "ingressDomain": "example.com", "pathTemplate": template}
    )
    metadata = {"name": "inferenceservice-config", "namespace": "kserve"}
    data = {"ingress": ingress, "deploy": '{"defaultDeploymentMode": "Standard"}'}
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
    file.write_text(f"{manifest()}\n---\n{json.dumps(config)}")
    async with running(file) as run:
        await run.wait_for_log("  example.com")
        await run.wait_for_log("try: curl -H 'Host: m-ns.example.com'")
        assert (await run.get("m-ns.example.com"))[0] == 200
