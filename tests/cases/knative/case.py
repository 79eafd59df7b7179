"""The documents of a knative-* case."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.world import Reads, World
from tests.cases import comparison
from tests.cases.case_loader import CaseRun


@dataclass
class Case:
    name: str
    inputs: list[dict[str, Any]]
    expected: list[dict[str, Any]]
    status: dict[str, Any] | None
    error: dict[str, Any] | None

    @classmethod
    def load(cls, run: CaseRun) -> Case:
        status, error = (
            yaml.safe_load(value) if isinstance(value, str) else value
            for value in map(run.expect.get, ("status", "error"))
        )
        inputs = comparison.parse_documents(run.case["input"])
        expected = comparison.parse_documents(run.expect.get("expected"))
        return cls(run.case["name"], inputs, expected, status, error)

    def get_spec(self, kind: str) -> Any:
        """Return the spec of the last input of a kind, or an empty mapping."""
        return {obj["kind"]: obj.get("spec") for obj in self.inputs}.get(kind) or {}

    def get_config(self, name: str) -> dict[str, str]:
        maps = {obj["metadata"]["name"]: obj for obj in self.inputs if obj["kind"] == "ConfigMap"}
        return maps.get(name, {}).get("data") or {}

    def reads(self) -> Reads:
        objects = [obj for obj in self.inputs if obj["apiVersion"] != "cases/v1"]
        return Reads(World.of(objects), Settings(knative_namespace="knative-testing"), providers={})
