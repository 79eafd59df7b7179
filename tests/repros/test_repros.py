"""Run the CLI on small inputs with known answers.

Each folder has input.yaml and case.yaml, which gives the arguments, the exit code, patterns that
the output `contains` and `lacks`, and why that answer is `right`. With `mock`, the command gets a
gateway that gives each host, or "*" for all others, a status and a body.
"""

import asyncio
import re

import pytest
import yaml
from aiohttp import web

from ingressctl.cluster import probing
from tests.cli import cli_runner, printed_commands
from tests.cli.compare_servers import serve
from tests.cli.conftest import alone  # noqa: F401
from tests.cli.repository.conftest import helm  # noqa: F401
from tests.repros.folders import CASES, REPROS, ROOT


async def run_with_mock(case):
    async def gateway(request):
        status, text = case["mock"].get(request.host, case["mock"]["*"])
        return web.Response(status=status, text=text)

    async with serve(gateway) as address:
        return await asyncio.to_thread(cli_runner.run, *case["args"], "--gateway", address)


def test_each_repro_has_a_topic_and_a_unique_name():
    assert sorted(path.parent for path in ROOT.rglob("case.yaml")) == sorted(REPROS.values())


@pytest.mark.parametrize("path", CASES, ids=lambda path: path.parent.name)
def test_answer(path, monkeypatch, request):
    if any(path.parent.glob("**/Chart.yaml")):
        request.getfixturevalue("helm")
    case = yaml.safe_load(path.read_text())
    monkeypatch.chdir(path.parent)
    monkeypatch.setattr(probing, "RETRY_SECONDS", 0)
    result = asyncio.run(run_with_mock(case)) if "mock" in case else cli_runner.run(*case["args"])
    output = result.out + result.err
    missing = [item for item in case.get("contains", ()) if not re.search(item, output)]
    unwanted = [item for item in case.get("lacks", ()) if re.search(item, output)]
    assert (result.code, missing, unwanted) == (case["exit"], [], []), f"{case['right']}\n{output}"
    assert not printed_commands.list_problems(output)
