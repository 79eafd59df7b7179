"""Simulate a small cluster with and without a setting, and compare the results.

``python -m tools.settings.experiment [PATTERN]`` prints the outcomes that differ from the catalog.
"""

import json
import re
import sys
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from functools import lru_cache
from typing import Any

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS, NAME
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from ingressctl.providers.envoy.gateway_config import GatewayConfig, GatewayOptions
from ingressctl.reconcile.admission import admission_review
from ingressctl.sources.kserve.pods import mutator
from tools.settings import catalog
from tools.settings.catalog import Cell, Outcome

_NOW = datetime(2026, 1, 1, tzinfo=UTC)
_MODEL = {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://models/iris"}
_POD_HASH = "ingressctl.dev/pod-inputs"
# Routes stand for the configuration of the built-in gateway, which ignores these parts of them.
_METADATA = re.compile(r"labels=\(.*?\), annotations=\(.*?\), tls=")
_GATEWAY_NAME = re.compile(r"(GatewayRef\(kind='gateway', name|entry)='[^']*'")


class _Run:
    """One simulation. `values` is a JSON object of settings."""

    def __init__(self, cell: Cell, values: str) -> None:
        self._cell = cell
        self._settings = Settings(
            assume="ready", write=frozenset({"routes", "workloads", "serving"})
        )
        self._inputs = Snapshot.of(build_inputs(cell, json.loads(values)))
        admitted = self._inputs.overlay(
            admission_review.review(
                obj, old=None, snapshot=self._inputs, settings=self._settings
            ).stored
            for obj in self._inputs
        )
        self._simulation = engine.run(admitted, self._settings, now=_NOW)
        self._found: set[tuple[str, object]] | None = None

    def describe(self, key: str) -> str:
        """Return the generated objects, routes and pods, without mere copies of the setting."""
        snapshot = self._simulation.snapshot
        objects = [
            obj["status"] if self._inputs.get(ref_of(obj)) else obj
            for obj in sorted(snapshot, key=ref_of)
            if "status" in obj or not self._inputs.get(ref_of(obj))
        ]
        routes = [repr(step.output.routes) for step in self._simulation.steps if step.output.routes]
        routes = [_GATEWAY_NAME.sub("", text) for text in routes]
        routes = [_METADATA.sub("", text) if key else text for text in routes]
        pods = [self._create_pod(obj) for obj in snapshot if kind_of(obj) == DEPLOYMENT]
        results = [objects, sorted(routes), pods, self._describe_builtin_gateway()]
        return json.dumps(_remove_keys(results, {key, _POD_HASH} if key else set()), sort_keys=True)

    def list_findings(self) -> set[tuple[str, object]]:
        """Return the code and the arguments of each finding."""
        if self._found is None:
            found = runner.collect_findings(
                self._simulation, base=self._inputs, settings=self._settings
            )
            self._found = {(finding.code, repr(finding.args)) for finding in found}
        return self._found

    def _describe_builtin_gateway(self) -> str:
        if self._cell.provider != "envoy":
            return ""
        return repr(GatewayConfig(GatewayOptions(), self._settings).load(self._inputs))

    def _create_pod(self, deployment: Raw) -> object:
        template = deployment["spec"]["template"]
        metadata = {**template["metadata"], "namespace": ref_of(deployment).namespace}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"]}
        fetched: dict[Any, Raw | None] = {}
        while True:
            result = mutator.mutate(
                pod, snapshot=self._simulation.snapshot, settings=self._settings, fetched=fetched
            )
            if not result.needs:
                return [result.pod, result.refusal]
            fetched |= {ref: self._inputs.get(ref) for ref in result.needs}


_run = lru_cache(maxsize=64)(_Run)


def measure(setting: str, cell: Cell) -> Outcome:
    """Return what adding a setting does."""
    given, key = catalog.get_given(setting), setting.partition(":")[2]
    before = _run(cell, json.dumps(given))
    after = _Run(cell, json.dumps({**given, setting: catalog.get_value(setting)}))
    key = key if setting.startswith(("annotation:", "label:")) else ""
    if before.describe(key) != after.describe(key):
        return "changes"
    return "reported" if after.list_findings() != before.list_findings() else "inert"


def _remove_keys(value: Any, keys: set[str]) -> Any:
    if isinstance(value, Mapping):
        kept = {key: _remove_keys(item, keys) for key, item in value.items() if key not in keys}
        return {key: item for key, item in kept.items() if item != {}}
    if isinstance(value, list | tuple):
        return [_remove_keys(item, keys) for item in value]
    return value


def build_inputs(cell: Cell, values: Mapping[str, Any]) -> Iterator[Raw]:
    """Yield the ConfigMaps and one InferenceService, and the objects that ``object:`` adds."""
    sections: dict[str, dict[str, Any]] = {
        "ingress": {
            **KSERVE_DEFAULTS["ingress"],
            "provider": dict.fromkeys(catalog.MODES, cell.provider),
        },
        "deploy": {"defaultDeploymentMode": cell.mode},
        "router": dict(KSERVE_DEFAULTS["router"]),
        "config-domain": {"example.com": ""},
        "config-deployment": {"queue-sidecar-image": "registry.example.com/queue:1"},
        **{key: {} for key in ("annotation", "label", "spec", "object")},
    }
    for setting, value in values.items():
        where, _, key = setting.partition(":")
        # A value that depends on the mode is given for each.
        is_by_mode = isinstance(value, dict) and value.keys() == set(catalog.MODES)
        sections.setdefault(where, {})[key] = value[cell.mode] if is_by_mode else value
    yield from sections.pop("object").values()
    yield _build_service(sections.pop("annotation"), sections.pop("label"), sections.pop("spec"))
    for name in [name for name in sections if name.startswith("config-")]:
        yield _build_config_map("knative-serving", name, sections.pop(name))
    yield _build_config_map("kserve", NAME, {key: json.dumps(one) for key, one in sections.items()})


def _build_service(annotations: Raw, labels: Raw, patches: Raw) -> Raw:
    spec: Raw = {"predictor": {"model": _MODEL}}
    for patch in patches.values():
        spec = apply_merge_patch(spec, patch)
    metadata = {"name": "iris", "namespace": "lab", "annotations": annotations, "labels": labels}
    kind = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
    return {**kind, "metadata": metadata, "spec": spec}


def _build_config_map(namespace: str, name: str, data: Raw) -> Raw:
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def list_surprises(setting: str) -> list[str]:
    """Return the cells whose outcome differs from the catalog's, each with the real one."""
    outcomes = ((cell, measure(setting, cell)) for cell in catalog.CELLS)
    return [
        f"{'/'.join(cell)}: {outcome}"
        for cell, outcome in outcomes
        if outcome != catalog.get_outcome(setting, cell)
    ]


if __name__ == "__main__":
    patterns = sys.argv[1:] or ["*"]
    for name in catalog.list_settings():
        if any(fnmatchcase(name, glob) for glob in patterns) and (found := list_surprises(name)):
            print(name, *found, sep="  ", flush=True)
