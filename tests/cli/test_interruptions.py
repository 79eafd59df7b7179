"""A closed pipe or a signal reads as no verdict, loses no result and leaves nothing behind."""

import asyncio
import contextlib
import os
import signal
import sys
from pathlib import Path

import pytest

from tests import large_inputs
from tests.cli import compare_servers

ROOT = Path(__file__).parents[2]
CANARY = ROOT / "examples/iris/canary.yaml"
PIPE = asyncio.subprocess.PIPE


async def start(*words, stdout=PIPE, **variables):
    return await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "ingressctl", *map(str, words)),
        stdout=stdout,
        stderr=PIPE,
        env={**os.environ, "KUBECONFIG": os.devnull, **variables},
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    )


@contextlib.contextmanager
def open_closed_pipe():
    reader, writer = os.pipe()
    os.close(reader)
    yield writer
    os.close(writer)


@pytest.mark.parametrize("unbuffered", ["", "1"])
async def test_a_closed_pipe_has_its_own_exit_code(unbuffered):
    with open_closed_pipe() as pipe:
        process = await start("version", stdout=pipe, PYTHONUNBUFFERED=unbuffered)
        assert await process.communicate() == (None, b"")
    assert process.returncode == 141


def list_compare_words(folder, address):
    (folder / "rows.jsonl").write_text(compare_servers.ROWS)
    return (
        *("canary", "iris", "compare", "-n", "demo", "-f", CANARY, "--against", "none"),
        *("-d", f"@{folder}/rows.jsonl", "--gateway", address, "--concurrency", "1"),
        *("--save-differing", folder / "saved.jsonl"),
    )


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
async def test_an_interrupted_comparison_keeps_its_results(tmp_path, number):
    is_stalled = asyncio.Event()

    def model(tag):
        async def handle(request):
            if (await request.json())["instances"] == [6]:
                is_stalled.set()
                await process.wait()
            return await compare_servers.predict(tag)(request)

        return handle

    async with compare_servers.serve(compare_servers.route_by_tag(model)) as address:
        process = await start(*list_compare_words(tmp_path, address))
        async with asyncio.timeout(120):
            await is_stalled.wait()
        process.send_signal(number)
        report, _ = await process.communicate()
    assert process.returncode == 3
    assert f"it received {number.name}" in report.decode()
    assert (tmp_path / "saved.jsonl").read_text() == '{"instances": [3]}\n'


async def test_a_comparison_saves_its_requests_although_the_report_cannot_be_printed(tmp_path):
    gateway = compare_servers.route_by_tag(compare_servers.predict)
    async with compare_servers.serve(gateway) as address:
        with open_closed_pipe() as pipe:
            words = list_compare_words(tmp_path, address)
            await (await start(*words, stdout=pipe, PYTHONUNBUFFERED="1")).communicate()
    assert len((tmp_path / "saved.jsonl").read_text().splitlines()) == 2


async def test_sigterm_ends_a_build_and_removes_its_files(tmp_path):
    large_inputs.write(tmp_path / "repository/iris.yaml", [large_inputs.build_model("iris", 1)])
    (tmp_path / "repository/kustomization.yaml").write_text(
        "resources: [iris.yaml]\nnamePrefix: a\n"
    )
    scratch, kustomize, pid_file = tmp_path / "scratch", tmp_path / "kustomize", tmp_path / "pid"
    scratch.mkdir()
    pid_file.touch()
    kustomize.write_text(f"#!/bin/sh\necho $$ > {pid_file}\nexec sleep 300\n")
    kustomize.chmod(0o755)
    words = ("check", "-f", tmp_path / "repository", "-R", "--against", "none")
    process = await start(*words, PATH=f"{tmp_path}:{os.environ['PATH']}", TMPDIR=str(scratch))
    while process.returncode is None and not pid_file.read_text():
        await asyncio.sleep(0.05)
    process.terminate()
    await process.communicate()
    assert process.returncode == 143
    assert not list(scratch.iterdir())
    with pytest.raises(ProcessLookupError):
        os.kill(int(pid_file.read_text()), 0)
