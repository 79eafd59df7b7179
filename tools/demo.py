"""Serve InferenceServices with canaries on this machine (``make demo``).

Starts `up` on the sample manifests, sends 1,000 requests through Envoy and compares the observed
traffic split with the configured one. Then calls a canary at 0% by tag, runs `explain` and previews
a canary increase. It compares two versions of a model, scales one from zero and back, and ends with
a probe. Exits with 0 if every share is within five standard deviations, every tagged request
reaches its variant, the versions differ, the model is stopped and the probe passes.
"""

import contextlib
import http.client
import json
import math
import os
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import yaml
from rich.console import Console
from rich.table import Table

ROOT = Path(__file__).resolve().parents[1]
FILES = Path("examples/demo")
TAGGED = Path("examples/controller/tag-routing.yaml")
CANARY = Path("examples/iris/canary.yaml")
SCALED = Path("examples/scale-to-zero.yaml")
PRIVATE = Path("examples/private.yaml")
SERVER = Path("examples/model_server.py")
PROGRAM = [sys.executable, "-m", "ingressctl"]
REQUESTS = 1000
START_SECONDS = 30
IDLE_SECONDS = 90


def echo_command(*args: str) -> list[str]:
    """Print a command line and return its argv."""
    print(f"\n$ ingressctl {shlex.join(args)}", flush=True)
    return [*PROGRAM, *args]


def run(*args: str, expect: int) -> str:
    """Run a command, check its exit code and return its stdout."""
    process = subprocess.run(
        echo_command(*args), cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False
    )
    if process.returncode != expect:
        sys.exit(f"demo: command exited with {process.returncode}, not {expect}\n{process.stdout}")
    return process.stdout


@contextlib.contextmanager
def run_gateway(port: int, *flags: str) -> Iterator[None]:
    """Run `ingressctl up` in the background and stop it with SIGINT."""
    args = echo_command("up", *flags, "--assume", "ready", "--no-request-log", "--port", str(port))
    process = subprocess.Popen(args, cwd=ROOT)
    try:
        wait_for(port, process)
        yield
    finally:
        process.send_signal(signal.SIGINT)
        process.wait(timeout=START_SECONDS)


def wait_for(port: int, process: subprocess.Popen[bytes]) -> None:
    """Wait until the port accepts connections."""
    end = time.monotonic() + START_SECONDS
    while time.monotonic() < end and process.poll() is None:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), 1):
            return
        time.sleep(0.05)
    sys.exit("demo: `ingressctl up` did not start listening; see its output above")


def free_port() -> int:
    """Return 8080 if it is free, otherwise any free port."""
    for port in (8080, 0):
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)) as probe:
            return int(probe.getsockname()[1])
    raise AssertionError("no free port")


def count_responses(port: int, host: str, path: str, count: int) -> Counter[str]:
    """Send `count` requests and count the responses by Service."""
    client = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
    counts: Counter[str] = Counter()
    for _ in range(count):
        client.request("POST", path, b'{"instances": []}', {"Host": host})
        response = client.getresponse()
        body = response.read()
        counts[json.loads(body)["service"] if response.status == 200 else str(response.status)] += 1
    client.close()
    return counts


def get_expected_split(service: Mapping[str, Any]) -> dict[str, int]:
    """Return the configured percentage for each Service or revision."""
    name, spec = service["metadata"]["name"], service["spec"]
    percent = spec["predictor"].get("canaryTrafficPercent")
    if percent is None:
        shares = {
            f"{name}-{canary['predictor']['name']}-predictor": int(canary["trafficPercent"])
            for canary in spec.get("canary", ())
        }
        return {f"{name}-predictor": 100 - sum(shares.values()), **shares}
    revisions = service["status"]["components"]["predictor"]
    return {
        revisions["latestRolledoutRevision"]: 100 - percent,
        revisions["latestReadyRevision"]: percent,
    }


def compare(port: int) -> bool:
    """Print the expected and observed splits, and return whether they agree."""
    table = Table("host", "backend", "expected", "observed", box=None, pad_edge=False)
    ok = True
    for file, host in (
        ("standard.yaml", "iris-demo.example.com"),
        ("knative.yaml", "Income.Demo.example.com:80"),
    ):
        service = yaml.safe_load((ROOT / FILES / file).read_text())
        count = REQUESTS // 2
        path = f"/v1/models/{service['metadata']['name']}:predict"
        counts = count_responses(port, host, path, count)
        shares = get_expected_split(service)
        for name in dict.fromkeys((*shares, *counts)):
            share, observed = shares.get(name, 0) / 100, counts[name] / count
            ok = ok and abs(observed - share) <= 5 * math.sqrt(share * (1 - share) / count)
            table.add_row(host, name, f"{share:.0%}", f"{observed:.1%}")
    print(f"\n{REQUESTS} requests through Envoy:\n", flush=True)
    Console(width=100).print(table)
    return ok


def call_canary_by_tag(port: int) -> None:
    """Show that only tagged requests reach a canary at 0%."""
    print(f"\nThe canary blue in {TAGGED} is at 0%. Only tagged requests reach it:")
    path, host = "/v1/models/wine:predict", "wine-demo.example.com"
    for headers, expected in (
        ({"Host": host}, "wine-predictor"),
        ({"Host": host, "Knative-Serving-Tag": "blue"}, "wine-blue-predictor"),
        ({"Host": "blue-wine-predictor-demo.example.com"}, "wine-blue-predictor"),
    ):
        flags = " ".join(f"-H '{name}: {value}'" for name, value in headers.items())
        print(f"\n$ curl -i -d '{{}}' {flags} http://127.0.0.1:{port}{path}")
        with contextlib.closing(
            http.client.HTTPConnection("127.0.0.1", port, timeout=10)
        ) as client:
            client.request("POST", path, b"{}", headers)
            response = client.getresponse()
            served_by = (
                json.load(response)["service"] if response.status == 200 else response.status
            )
        print(f"X-Ingressctl-Variant: {response.headers['X-Ingressctl-Variant']} ({served_by})")
        if served_by != expected:
            sys.exit(f"demo: expected a response from {expected}")


def preview_canary_increase() -> None:
    """Preview raising the first canary to 50%."""
    with tempfile.TemporaryDirectory(prefix="ingressctl-demo-") as folder:
        cluster = Path(folder, "cluster")
        cluster.mkdir()
        print("\nSave the resulting cluster state to a folder:", flush=True)
        rendered = preview(str(FILES), "none", "--show-all", "-o", "yaml")
        Path(cluster, "made.yaml").write_text(rendered)
        service = yaml.safe_load((ROOT / FILES / "standard.yaml").read_text())
        service["spec"]["canary"][0]["trafficPercent"] = 50
        raised = Path(folder, "raised.yaml")
        raised.write_text(yaml.safe_dump(service, sort_keys=False))
        print("\nRaise the first canary to 50% and preview it:", flush=True)
        print(preview(str(raised), str(cluster)))


def preview(files: str, against: str, *more: str) -> str:
    """Return the output of `preview`, which exits with 1 because there are changes."""
    args = ("preview", "-f", files, "--against", against, "--assume", "ready", "-q", *more)
    return run(*args, expect=1)


def compare_versions() -> None:
    """Serve two versions of a model, and show the requests on which they disagree."""
    port, flags = free_port(), ["-f", str(CANARY)]
    python = shlex.quote(os.path.relpath(sys.executable, ROOT))
    for version, service in enumerate(("iris-predictor", "iris-blue-predictor"), start=1):
        flags += ("--run", f"{service}={python} examples/iris/iris_server.py {version}")
    with run_gateway(port, *flags, "-q"):
        args = ("-f", str(CANARY), "-d", "@examples/iris/requests.jsonl", "-q")
        report = run("canary", "iris", "compare", *args, f"--gateway=127.0.0.1:{port}", expect=1)
    print(report)
    if "6 of 8 responses agree" not in report:
        sys.exit("demo: expected the versions to disagree on two requests")


def scale_from_zero() -> None:
    """Start a model server with a request, add replicas with load, and wait until all stop."""
    port = free_port()
    command = f"sleepy-predictor={shlex.quote(os.path.relpath(sys.executable, ROOT))} {SERVER}"
    with run_gateway(port, "-f", str(SCALED), "--run", command):
        print("\nNo model server is running. Send one request:", flush=True)
        print(f"Process {predict(port)} answered.\n\nSend 48 requests, 8 at a time:", flush=True)
        with ThreadPoolExecutor(8) as pool:
            counts = Counter(pool.map(predict, [port] * 48))
        print(f"Responses by process: {dict(counts)}\n\nWait until it is idle:", flush=True)
        end = time.monotonic() + IDLE_SECONDS
        while any(map(is_running, counts)):
            if time.monotonic() > end:
                sys.exit("demo: the idle model server was not stopped")
            time.sleep(0.2)
        print("Every model server has stopped.\n", flush=True)


def predict(port: int) -> int:
    """Send a request to the scaled model and return the ID of the process that answered."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as client:
        client.request("GET", "/", headers={"Host": "sleepy.demo.example.com"})
        response = client.getresponse()
        if response.status != 200:
            sys.exit(f"demo: status {response.status}: {response.read().decode()}")
        return int(json.load(response)["pid"])


def is_running(pid: int) -> bool:
    """Return whether a process exists."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True


def probe_gateway() -> None:
    """Show that every public host answers, and that a private model's hosts are closed."""
    port, files = free_port(), ("-f", str(FILES), "-f", str(PRIVATE))
    with run_gateway(port, *files, "--stub", "-q"):
        flags = ("--against", "none", "--assume", "ready", "--fail-on", "warning", "-q")
        report = run("probe", *files, *flags, f"--gateway=127.0.0.1:{port}", expect=0)
    print(report)


def main() -> None:
    """Run the demo."""
    port = free_port()
    with run_gateway(port, "-f", str(FILES), "-f", str(TAGGED), "--stub"):
        ok = compare(port)
        call_canary_by_tag(port)
        url = "http://iris-demo.example.com/v1/models/iris:predict"
        args = ("explain", url, "-X", "POST", "-f", str(FILES), "--assume", "ready", "-q")
        print(run(*args, expect=0))
        preview_canary_increase()
    if not ok:
        sys.exit("demo: the observed traffic split does not match the manifests")
    compare_versions()
    scale_from_zero()
    probe_gateway()
    print(f"Edit the files in {FILES} and run it again, or keep `up` running while you do.")


if __name__ == "__main__":
    main()
