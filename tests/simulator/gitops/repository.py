"""A Git repository of two services, with `ingressctl check` as its pull request gate."""

import json
import re
import subprocess
from dataclasses import dataclass, replace

import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from tests.cli.cli_runner import run
from tests.simulator.admitted_edits import allow, build_canary, build_model, build_service

PLAN = {"steps": [{"weight": 30, "pause": "10s"}, {"weight": 100}]}
_SETUP = ("--setup=beside", "--write=routes,rollouts", "--provider=istio")
_IDENTITY = ("-c", "user.name=test", "-c", "user.email=test@example.com")


@dataclass(frozen=True)
class Service:
    """What a manifest says. `percent` is the share of the canary, or of the latest revision."""

    name: str
    mode: str
    model: str
    port: int = 8080
    predictor: str = ""
    has_plan: bool = False
    canary: str = ""
    percent: int | None = None
    limit: int = 2
    consent: str = ""

    @property
    def models(self):
        return {self.model, self.canary} - {""}

    def build(self):
        ports = [("http1", self.port)]
        predictor = build_model(self.model, *ports, maxReplicas=self.limit)
        predictor["name"] = self.predictor or None
        canary = build_canary(self.canary, self.percent or 0, *ports) if self.canary else None
        if self.mode == "Knative":
            predictor["canaryTrafficPercent"] = self.percent
        obj = build_service(predictor, PLAN if self.has_plan else None, self.mode, canary=canary)
        obj = apply_merge_patch(obj, {"metadata": {"name": self.name}})
        return allow(obj, self.consent) if self.consent else obj


class Repository:
    def __init__(self, folder, platform, services):
        self._folder, self.services = folder, {}
        self._git("init", "--quiet", "--initial-branch=main")
        (folder / "platform.json").write_text(json.dumps({"kind": "List", "items": platform}))
        for service in services:
            self._write(service)
        self._git("add", ".")
        self._git("commit", "--quiet", "--message=Add the services")

    def merge(self, service, *, may_override):
        """Open a pull request, and merge it if it passes. Return the gate's output if it fails.

        With `may_override`, its author takes the ways out that a failing gate prints.
        """
        earlier, start = self.services[service.name], self._git("rev-parse", "HEAD").strip()
        output = self._propose(service, start)
        for _ in range(3 * may_override):
            if trailer := re.search(r"Ingressctl-Accept: \w+", output):
                output = self._propose(service, start, trailer[0])
            elif consent := re.search(r"edit-[0-9a-f]{10}", output):
                service = replace(service, consent=consent[0])
                output = self._propose(service, start)
        if output:
            self._git("reset", "--quiet", "--hard", start)
            self.services[service.name] = earlier
        return output

    def force(self, service):
        """Push to the main branch without the gate."""
        self._write(service)
        self._git("commit", "--quiet", "--all", "--allow-empty", "--message=Edit a service")

    def _propose(self, service, start, trailer=""):
        self._write(service)
        message = f"--message=Edit a service\n\n{trailer}"
        self._git("commit", "--quiet", "--all", "--allow-empty", message)
        result = run("check", "-f", self._folder, f"--against=git:{start}", *_SETUP)
        assert result.code in (0, 1), result.err
        return result.out if result.code else ""

    def _write(self, service):
        self.services[service.name] = service
        (self._folder / f"{service.name}.yaml").write_text(yaml.safe_dump(service.build()))

    def _git(self, *arguments):
        command = ("git", "-C", self._folder, *_IDENTITY, *arguments)
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout
