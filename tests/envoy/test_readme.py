"""The README's offline commands, typed in order, print what it shows."""

import asyncio
import contextlib
import re
import shlex
import subprocess
from pathlib import Path

import pytest

from tests import tiers
from tests.cli import printed_commands
from tests.cli.cli_runner import run
from tests.envoy.up_process import read_until, run_up, start_up

ROOT = Path(__file__).parents[2]
README = (ROOT / "README.md").read_text("utf-8")


def list_offline_commands():
    """Yield each command with its output, or with its comment in a block without output."""
    text = README.replace("\\\n", "")
    for language, block in re.findall(r"```(sh|console)\n(.*?)```", text, re.DOTALL):
        if language == "sh":
            entries = [line.partition(" # ") for line in block.splitlines()]
        else:
            entries = [entry.partition("\n") for entry in re.split(r"(?m)^\$ ", block)]
        for command, _, shown in entries:
            if command.startswith(("ingressctl ", "curl ")):
                yield command, shown


def assert_shown(shown, output):
    """Compare the words. Three dots stand for any omitted lines."""
    parts = (re.escape(" ".join(part.split())) for part in shown.split("...\n"))
    assert re.fullmatch(".*".join(parts), " ".join(output.split())), output


async def test_the_offline_commands_work_in_order(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    commands = list(list_offline_commands())
    assert len(commands) == 8
    async with contextlib.AsyncExitStack() as stack:
        for command, shown in commands:
            program, *words = shlex.split(command)
            if words[0] == "example":
                assert run(*words).code == 0
            elif words[0] == "render":
                done = run(*words)
                assert (done.code, done.out.startswith(f"{shown} demo/iris\n")) == (0, True)
            elif words[0] == "up":
                address = await stack.enter_async_context(run_up(tmp_path, words[1:]))
            elif program == "curl":
                typed = f"{command.replace('127.0.0.1:8080', address)} -sS"
                assert_shown(shown, await asyncio.to_thread(subprocess.getoutput, typed))
            else:
                # The test has no terminal, and uses a free port.
                words += ("-o", "human") if words[0] == "preview" else ("--gateway", address)
                done = await asyncio.to_thread(run, *words, variables={"COLUMNS": "100"})
                assert_shown(shown, done.err + done.out)


async def test_what_up_suggests_works_and_its_urls_pass_the_probe(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    run("example")
    (up,) = (command for command, _ in list_offline_commands() if " up " in command)
    async with start_up(tmp_path, shlex.split(up)[2:]) as (address, output):
        printed = await read_until(output, "Knative-Serving-Tag: stable")
        assert not printed_commands.list_problems(printed)
        assert not re.findall(r"(?m)^(notice|warning|info)", printed)
        suggested = re.findall(r"curl .*", printed)
        assert len(suggested) == 5
        for command in suggested:
            response = await asyncio.to_thread(subprocess.getoutput, f"{command} -si")
            assert response.startswith("HTTP/1.1 200"), command
        flags = ("--provider", "envoy", "--gateway", address)
        probed = await asyncio.to_thread(run, "probe", *flags, "--fail-on", "warning")
    assert probed.code == 0, probed.out


FAILING_SERVER = """
import os
from http.server import BaseHTTPRequestHandler, HTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        raise KeyError("instances")

HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
"""


HOSTS = [
    ("iris/canary.yaml", "stable-iris-predictor-demo.example.com"),
    ("knative-model.yaml", "iris.demo.example.com"),
]


@pytest.mark.parametrize(("example", "host"), tiers.sample(HOSTS, 1))
async def test_up_shows_why_a_command_failed_a_request(tmp_path, example, host):
    (tmp_path / "server.py").write_text(FAILING_SERVER)
    words = ("-f", ROOT / "examples" / example, "--run", "iris-predictor=python3 server.py")
    async with start_up(tmp_path, words) as (address, output):
        request = ("curl", "-s", "-d", "{}", "-H", f"Host: {host}", address)
        await asyncio.to_thread(subprocess.run, request, capture_output=True, check=True)
        printed = await read_until(output, "KeyError: 'instances'")
    assert "printed this before a request failed" in printed
