"""The documents of a knative-* case."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from tests.cases import comparison
from tests.cases.case_loader import CaseRun


@dataclass
class Case:
    name: str
    inputs: list[dict[str, Any]]
    expected: list[dict[str, Any]]
    status: dict[str, Any] | None
    error: dict[str, Any] | None
    notes: str = ""

    @classmethod
    def load(cls, run: CaseRun) -> Case:
        status, error = (
            yaml.safe_load(value) if isinstance(value, str) else value
            for value in map(run.expect.get, ("status", "error"))
        )
        inputs = comparison.parse_documents(run.case["input"])
        expected = comparison.parse_documents(run.expect.get("expected"))
        return cls(run.case["name"], inputs, expected, status, error, run.case.get("notes") or "")

    def get_spec(self, kind: str) -> Any:
        """Return the spec of the last input of a kind, or an empty mapping."""
        return {obj["kind"]: obj.get("spec") for obj in self.inputs}.get(kind) or {}

    def get_config(self, name: str) -> dict[str, str]:
        maps = {obj["metadata"]["name"]: obj for obj in self.inputs if obj["kind"] == "ConfigMap"}
        return maps.get(name, {}).get("data") or {}

    def has_input(self, kind: str) -> bool:
        return any(obj["kind"] == kind for obj in self.inputs)

    def get_expected(self, kind: str) -> dict[str, Any] | None:
        """Return the last expected document of a kind, or None."""
        return {obj["kind"]: obj for obj in self.expected}.get(kind)

    @property
    def now(self) -> datetime:
        nanoseconds = self.get_spec("Clock").get("nowNanoseconds", 0)
        return datetime.fromtimestamp(0, UTC) + timedelta(microseconds=nanoseconds // 1000)

    def reads(self, *extra: dict[str, Any]) -> Reader:
        objects = [obj for obj in (*self.inputs, *extra) if obj["apiVersion"] != "cases/v1"]
        return Reader(
            Snapshot.of(objects), Settings(knative_namespace="knative-testing"), providers={}
        )

    def reads_with_network(self, settings: dict[str, str]) -> Reader:
        """Return a reader in which config-network has additional settings."""
        metadata = {"name": "config-network", "namespace": "knative-testing"}
        data = {**self.get_config("config-network"), **settings}
        return self.reads(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
        )
