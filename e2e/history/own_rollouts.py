"""A team's commits under one rollout plan, where ingressctl runs the models without KServe."""

from typing import Any

from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts


class OwnTeam(Team):
    """In Standard mode, every version but "v1" is a canary of that one."""

    def __init__(self, commands: Terminal, namespace: str, mode: str) -> None:
        super().__init__(commands, namespace)
        self._mode = mode
        self.annotations["serving.kserve.io/deploymentMode"] = mode

    def _is_steered(self, obj: dict[str, Any]) -> bool:
        return True  # no other controller writes the routes

    def _read_current_progress(self, obj: dict[str, Any]) -> rollouts.Progress | None:
        is_current = obj["status"]["observedGeneration"] == obj["metadata"]["generation"]
        return rollouts.read_progress(obj) if is_current else None

    def _build_spec(self, version: str) -> dict[str, Any]:
        if self._mode == "Knative" or version == "v1":
            return super()._build_spec(version)
        predictor = {"name": version, "model": self._build_predictor(version)["model"]}
        canary = {"trafficPercent": 0, "predictor": predictor}
        return {**super()._build_spec("v1"), "canary": [canary]}
