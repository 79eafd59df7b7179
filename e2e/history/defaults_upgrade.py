"""Upgrade a release without a webhook, whose services the changed defaults affect.

The cluster has canaries behind a transformer and a graph, a public graph in front of a private
model, and a rollout in the pause of its first step. Requests flow throughout.
"""

import asyncio
import contextlib
import json
from collections.abc import AsyncIterator
from typing import Any

from e2e import terminal
from e2e.addons import chart, manifests
from e2e.bed import poll, releases
from e2e.bed.bed import Bed
from e2e.callers import Callers
from e2e.mesh import scenarios
from e2e.pods.runtime import PodRuntime
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts

NAMESPACE = "upgrade"
RELEASED = f"{releases.IMAGE_FLAGS} --set webhook.enabled=false"
"""The flags with which the previous release is installed."""
SHARE = 30

_VISIBILITY = "networking.kserve.io/visibility"
_PLAN = "steps: [{weight: 10, pause: 6h}, {weight: 100}]"


class Cluster:
    """The services in `NAMESPACE`. `team` has those that receive requests."""

    def __init__(
        self, bed: Bed, pods: PodRuntime, shell: Terminal, *, is_beside_kserve: bool = False
    ) -> None:
        self._bed, self._shell = bed, shell
        self.team = Callers(bed, pods, shell, NAMESPACE, is_beside_kserve=is_beside_kserve)

    @contextlib.asynccontextmanager
    async def serve(self) -> AsyncIterator[None]:
        """Create the services. No request may fail, and no predictor or rollout may restart."""
        async with self.team.serve():
            await asyncio.to_thread(self._prepare)
            await self.team.check_share(0)  # the previous release splits no call in the cluster
            pods, position = self._list_predictor_pods(), self._read_position()
            yield
            assert (self._list_predictor_pods(), self._read_position()) == (pods, position)

    async def upgrade(self, flags: str = "") -> None:
        """Run the manual's command with further flags, and wait for the new controller."""
        command = terminal.read_commands("Upgrade the release")[0]
        await asyncio.to_thread(self._shell.run, f"{command} {flags}")
        await asyncio.to_thread(chart.wait_for_release, self._bed)
        assert "released" not in self._bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")

    async def expose_graph(self) -> None:
        """Find the undecided graph as the changelog says, and label it."""
        assert "IC6011" in await self._find_graphs()
        self._kubectl("label", "inferencegraph", "g", f"{_VISIBILITY}=exposed")
        assert not await self._find_graphs()

    async def _find_graphs(self) -> str:
        command = "ingressctl check | grep -E 'IC601[012]'"
        assert command in (terminal.ROOT / "CHANGELOG.md").read_text("utf-8")
        return await asyncio.to_thread(self._shell.run, f"{command} || true")

    def _prepare(self) -> None:
        self._kubectl("label", "inferencegraph", "g", f"{_VISIBILITY}-")
        annotations = {
            "serving.kserve.io/deploymentMode": "Standard",
            rollouts.PLAN_ANNOTATION: _PLAN,
        }
        planned = {
            "apiVersion": "serving.kserve.io/v1beta1",
            "kind": "InferenceService",
            "metadata": {"name": "planned", "namespace": NAMESPACE, "annotations": annotations},
            "spec": {"predictor": {"model": scenarios.build_model("v1")}},
        }
        manifests.apply(self._bed, [planned])
        self._kubectl("wait", "isvc/planned", "--for=condition=Ready", "--timeout=4m")
        for name, percent in (("front", SHARE), ("m", SHARE), ("planned", 0)):
            self._add_canary(name, percent)
        poll.until("the rollout pauses", self._read_position, seconds=300, interval=1)
        poll.until("the pods have settled", self._have_pods_settled, seconds=300, interval=1)

    def _add_canary(self, name: str, percent: int) -> None:
        stable = json.dumps(self._get("isvc", name)["spec"]["predictor"]["model"])
        predictor = {"name": "blue", "model": json.loads(stable.replace('"v1"', '"v2"'))}
        patch = {"spec": {"canary": [{"trafficPercent": percent, "predictor": predictor}]}}
        self._kubectl("patch", "isvc", name, "--type=merge", "-p", json.dumps(patch))

    def _have_pods_settled(self) -> bool:
        deployments = self._get("deployments")["items"]
        is_ready = all(item["status"].get("readyReplicas") == 1 for item in deployments)
        return is_ready and len(self._get("pods")["items"]) == len(deployments) + 1  # the client

    def _list_predictor_pods(self) -> list[str]:
        names = (pod["metadata"]["name"] for pod in self._get("pods")["items"])
        return sorted(name for name in names if "-predictor-" in name)

    def _read_position(self) -> tuple[object, ...] | None:
        progress = rollouts.read_progress(self._get("isvc", "planned"))
        if progress and progress.phase == "Progressing" and progress.serving_since:
            return progress.step, progress.weight, progress.serving_since
        return None

    def _get(self, *words: str) -> Any:
        return json.loads(self._kubectl("get", *words, "-o=json"))

    def _kubectl(self, *words: str) -> str:
        return self._bed.kubectl(*words, "-n", NAMESPACE)
