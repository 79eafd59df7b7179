"""From the wheel and outside the checkout, every command gives the example the same split."""

import asyncio
import collections
import json
import os
import re
import shlex
import subprocess
import sys
import zipfile
from pathlib import Path

import aiohttp
import pytest

from tests.envoy.up_process import run_up

ROOT = Path(__file__).parents[2]
HOST = "iris-demo.example.com"
SHARES = {"iris-predictor": 90, "iris-blue-predictor": 10}


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Return an empty folder, in which `python -m ingressctl` runs the wheel's files."""
    build = (sys.executable, "-m", "hatchling", "build", "--target=wheel", "-d", tmp_path)
    subprocess.run(build, cwd=ROOT, check=True, capture_output=True)
    with zipfile.ZipFile(next(tmp_path.glob("*.whl"))) as wheel:
        wheel.extractall(tmp_path / "site-packages")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site-packages"))
    (tmp_path / "kubeconfig").write_text("a command that reads this file fails")
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "kubeconfig"))
    (tmp_path / "empty").mkdir()
    monkeypatch.chdir(tmp_path / "empty")
    return tmp_path / "empty"


def run_python(*words):
    return subprocess.run([sys.executable, *words], capture_output=True, text=True, check=False)


def run_quietly(*words, code=0):
    done = run_python("-m", "ingressctl", *words)
    assert (done.returncode, done.stderr) == (code, ""), done.stdout
    return done.stdout


def find_shares(pattern, text):
    return {found["name"]: int(found["share"]) for found in re.finditer(pattern, text)}


async def read_variants(address, count, headers):
    seen = collections.Counter()
    async with aiohttp.ClientSession(headers={"Host": HOST, **headers}) as session:
        for _ in range(count):
            async with session.get(f"http://{address}/") as response:
                assert response.status == 200
                seen[response.headers["X-Ingressctl-Variant"]] += 1
    return seen


async def test_all_commands_agree(folder):
    location = run_python("-c", "import ingressctl; print(ingressctl.__file__)").stdout
    assert location.startswith(os.environ["PYTHONPATH"])
    assert run_python("-m", "ingressctl", "example").returncode == 0
    assert run_python("-m", "ingressctl", "example", "../other", "--tutorial").returncode == 0

    preview = run_quietly("preview", code=1)
    assert find_shares(r"(?P<name>\S+) +\d+% -> (?P<share>\d+)%", preview) == SHARES
    assert (
        run_quietly("check")
        == "0 introduced, 0 fixed, 0 unchanged\nPassed: no new errors or harm\n"
    )
    objects = json.loads(run_quietly("render", "-o", "json"))["items"]
    (route,) = (obj for obj in objects if obj["metadata"]["name"] == "iris")
    weights = route["spec"]["http"][-1]["route"]
    assert {to["destination"]["host"].split(".")[0]: to["weight"] for to in weights} == SHARES
    trace = run_quietly("explain", f"http://{HOST}/")
    assert find_shares(r"(?P<share>\d+) %  (?P<name>[\w-]+)", trace) == SHARES
    status = run_quietly("canary", "iris", "status")
    assert find_shares(r"(?P<name>iris\S+) +\d+% +(?P<share>\d+)%", status) == SHARES
    tags = run_quietly("canary", "iris", "tags")
    assert f"http://{HOST}/v1/models/iris:predict -H 'Knative-Serving-Tag: blue'" in tags

    server = f"{shlex.quote(sys.executable)} iris_server.py"
    servers = [f"--run={name}={server} {version}" for version, name in enumerate(SHARES, 1)]
    async with run_up(folder, servers) as address:
        assert await read_variants(address, 20, {"Knative-Serving-Tag": "blue"}) == {"blue": 20}
        untagged = await read_variants(address, 400, {})
        curl = [
            *shlex.split(tags.splitlines()[1]),
            "--noproxy",
            "*",
            "--connect-to",
            f"::{address}",
        ]
        tagged = await asyncio.to_thread(subprocess.check_output, curl, text=True)
        compare = ("canary", "iris", "compare", "-d", "@requests.jsonl", "--gateway", address)
        report = await asyncio.to_thread(run_quietly, *compare, code=1)
    assert 8 <= untagged["blue"] <= 80  # 40 are expected, with a standard deviation of 6
    assert tagged.endswith('{"predictions": [1]}\n')
    assert "6 of 8 responses agree" in report
