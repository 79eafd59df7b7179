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


def split_without_latencies(text):
    return re.sub(r"[\d.]+m?s\b", "", text).split()


async def test_the_offline_commands_work_in_order(monkeypatch):
    monkeypatch.chdir(ROOT)
    commands = list(list_offline_commands())
    assert len(commands) == 8
    async with contextlib.AsyncExitStack() as stack:
        for command, shown in commands:
            invocation, _, wanted = command.partition(" | grep ")
            program, *words = shlex.split(invocation)
            if words[0] == "render":
                assert f"kind: {shown}\n" in run(*words).out
                continue
            if words[0] == "up":
                address = await stack.enter_async_context(run_up(ROOT, words[1:]))
                continue
            if program == "curl":
                typed = command.replace("127.0.0.1:8080", address)
                output = await asyncio.to_thread(subprocess.getoutput, typed)
            else:
                # The test has no terminal, and uses a free port.
                if words[0] == "preview":
                    words += ("-o", "human")
                if words[0] == "canary":
                    words += ("--gateway", address)
                done = await asyncio.to_thread(run, *words, variables={"COLUMNS": "100"})
                output = "\n".join(line for line in done.out.splitlines() if wanted in line)
            assert split_without_latencies(output) == split_without_latencies(shown), command


async def test_what_up_suggests_works_and_its_urls_pass_the_probe(monkeypatch):
    monkeypatch.chdir(ROOT)
    (up,) = (command for command, _ in list_offline_commands() if " up " in command)
    async with start_up(ROOT, shlex.split(up)[2:]) as (address, output):
        printed = await read_until(output, "Knative-Serving-Tag: stable")
        assert not printed_commands.list_problems(printed)
        suggested = re.findall(r"curl .*", printed)
        assert len(suggested) == 5
        for command in suggested:
            response = await asyncio.to_thread(subprocess.getoutput, f"{command} -si")
            assert response.startswith("HTTP/1.1 200"), command
        flags = ("-f", "examples/canary.yaml", "--provider", "envoy", "--gateway", address)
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
    ("canary.yaml", "stable-iris-predictor-demo.example.com"),
    ("kserve/deployed.yaml", "iris.demo.example.com"),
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
