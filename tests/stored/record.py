"""Record what a release stores: `python -m tests.stored.record FORMAT COMMIT`.

The commit's own code writes everything. Its controller runs against the in-memory API server in
Standard mode. If it has a simulator, `simulate.py` adds Knative mode and aliases, alone and beside
KServe. Each file is a list of objects. To read one, run `xz -dc FILE | jq`.
"""

import asyncio
import json
import lzma
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from e2e.bed import releases
from ingressctl.api.kserve import rollouts
from tests import ports
from tests.apiserver import builders
from tests.apiserver.replica import eventually, wait_until_stable
from tests.apiserver.server import ApiServer

FOLDER = Path(__file__).parent / "formats"
PAUSED = "steps: [{weight: 10}, {weight: 30, pause: 8000h}, {weight: 100}]"
FAILING = "{steps: [{weight: 10}], readyTimeout: 1s}"
KINDS = ("InferenceService", "Deployment", "Service", "Secret", "ConfigMap", "Lease")


def build_service(name, plan):
    service = builders.service(name, annotations={rollouts.PLAN_ANNOTATION: plan})
    canary = {"name": "blue", **builders.service(name, image="next")["spec"]["predictor"]}
    service["spec"]["canary"] = [{"trafficPercent": 0, "predictor": canary}]
    return service


async def run_controller(checkout, kubeconfig):
    command = [sys.executable, "-m", "ingressctl", "run"]
    usage = subprocess.check_output([*command, "--help"], cwd=checkout, text=True)
    command += ["--write=routes,workloads", "--provider=envoy", "--no-knative"]
    command += ["--settle-seconds=0", "--health-port=0", "--metrics-port=0"]
    command += ["--lease-namespace=kserve", f"--xds-port={ports.allocate_port()}"]
    if has_plans := "--prometheus-url" in usage:
        command.append(f"--webhook-port={ports.allocate_port()}")
    async with ApiServer() as server:
        builders.seed_cluster(server)
        server.put(build_service("paused", PAUSED), build_service("rejected", FAILING))
        command.append(f"--kubeconfig={server.kubeconfig(kubeconfig)}")
        process = await asyncio.create_subprocess_exec(*command, cwd=checkout)

        def has_ended():
            """Start every Deployment but the canary that is to be rejected."""
            names = ("paused-predictor", "paused-blue-predictor", "rejected-predictor")
            for name in names:
                if (obj := server.get("Deployment", name)) and not obj.get("status"):
                    builders.mark_available(server, name)
            if not (has_plans and all(server.get("Deployment", name) for name in names)):
                return not has_plans and server.get("Deployment", "rejected-blue-predictor")
            paused, rejected = (
                rollouts.read_progress(server.get("InferenceService", name))
                for name in ("paused", "rejected")
            )
            is_pausing = paused and paused.step == 2 and paused.serving_since
            return is_pausing and rejected and rejected.phase == "RolledBack"

        try:
            await eventually("the rollouts", has_ended, 60)
            await wait_until_stable(lambda: len(server.written), for_seconds=2)
            return [obj for obj in server.objects.everything() if obj["kind"] in KINDS]
        finally:
            process.kill()
            await process.wait()


def trim(obj):
    """Drop the field ownership, which is large, and the contents of keys and certificates."""
    metadata = {key: value for key, value in obj["metadata"].items() if key != "managedFields"}
    if metadata["name"].endswith("-certificates"):
        obj = {**obj, "data": dict.fromkeys(obj["data"], "")}
    return {**obj, "metadata": metadata}


def write(name, objects):
    text = json.dumps(list(map(trim, objects)), separators=(",", ":"))
    (FOLDER / f"{name}.json.xz").write_bytes(lzma.compress(text.encode()))


def simulate(checkout, name):
    command = (sys.executable, "-P", Path(__file__).with_name("simulate.py"))
    output = subprocess.check_output(command, env={**os.environ, "PYTHONPATH": str(checkout)})
    for part, objects in json.loads(output).items():
        write(f"{name}-{part}", objects)


def main(number, commit):
    checkout, name = releases.ensure_checkout(commit), f"{int(number):02}-{commit}"
    with tempfile.TemporaryDirectory() as folder:
        objects = asyncio.run(run_controller(checkout, Path(folder) / "kubeconfig"))
    write(f"{name}-standard", objects)
    if (checkout / "tests/simulator").exists():
        simulate(checkout, name)


if __name__ == "__main__":
    main(*sys.argv[1:])
