"""``ingressctl up``, run as a process."""

import json
import re
import signal
import socket
import subprocess
from pathlib import Path

import pytest

from tests import tiers
from tests.envoy.command import ENVIRONMENT, PROGRAM, call
from tests.envoy.local_proxy import TIMEOUT_SECONDS, manifest


@pytest.fixture
def file(tmp_path: Path) -> str:
    path = tmp_path / "model.yaml"
    path.write_text(manifest())
    return str(path)


@pytest.mark.slow
def test_the_dump_is_json_on_stdout(file: str) -> None:
    ended = call("-f", file, "--dump")
    assert ended.returncode == 0, ended.stderr
    kinds = [item["@type"].rpartition(".")[2] for item in json.loads(ended.stdout)]
    assert list(dict.fromkeys(kinds)) == [
        "Cluster",
        "ClusterLoadAssignment",
        "Listener",
        "ScopedRouteConfiguration",
        "RouteConfiguration",
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "message"),
    tiers.sample(
        [
            (["--backend", "m"], r"--backend 'm' is not SERVICE\[.NAMESPACE\]=HOST:PORT"),
            (["--address", "here"], "invalid --address value 'here'"),
            (["--compat", "x"], "compat must start with"),
        ]
    ),
)
def test_invalid_flags_are_rejected_with_a_remedy(
    file: str, words: list[str], message: str
) -> None:
    ended = call("-f", file, *words)
    assert ended.returncode == 2
    assert re.search(f"error: .*{message}.*\n  help: ", ended.stderr), ended.stderr
    assert "Traceback" not in ended.stderr


@pytest.mark.slow
def test_missing_and_invalid_files_are_reported(tmp_path: Path) -> None:
    broken = tmp_path / "broken.yaml"
    broken.write_text("a: [")
    ended = call("-f", str(tmp_path / "absent.yaml"), "-f", str(broken))
    assert ended.returncode == 2
    assert "absent.yaml: does not exist" in ended.stderr
    assert re.search(r"broken.yaml:\d+: is not valid YAML", ended.stderr)


@pytest.mark.slow
def test_a_taken_port_ends_with_2(file: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        ended = call("-f", file, "--port", str(taken.getsockname()[1]))
    assert ended.returncode == 2
    assert re.search(
        r"error: port \d+ on 127.0.0.1 is already in use\n  help: .*--port", ended.stderr
    )


@pytest.mark.parametrize("number", tiers.sample([signal.SIGINT, signal.SIGTERM]))
def test_a_signal_ends_everything(file: str, number: signal.Signals) -> None:
    """Ctrl-C exits with 0 and frees the port, which is printed because it was chosen at random."""
    process = subprocess.Popen(
        [*PROGRAM, "-f", file, "--stub", "--port", "0", "-q"],
        stderr=subprocess.PIPE,
        text=True,
        env=ENVIRONMENT,
    )
    with process:
        assert process.stderr is not None
        port = 0
        for line in process.stderr:
            found = re.search(r"serving .* at http://127.0.0.1:(\d+)", line)
            if found:
                port = int(found[1])
                break
        with socket.create_connection(("127.0.0.1", port)):
            process.send_signal(number)
            assert process.wait(timeout=TIMEOUT_SECONDS) == 0
        process.stderr.read()
    with socket.create_server(("127.0.0.1", port)):
        pass
