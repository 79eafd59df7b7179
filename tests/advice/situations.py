"""The inputs on which advice is followed: repros, examples, recordings and simulations."""

import copy
import json
import os
import re
import shlex
from collections.abc import Callable
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

import yaml

from ingressctl.api.access.settings import API_KEYS
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref, ref_of
from ingressctl.cli import finding_help
from ingressctl.core.kinds import HTTP_ROUTE
from tests.predictions import recordings
from tests.repros import folders
from tests.simulator import unhealthy_states
from tests.simulator.manifests import GRAPH, KNATIVE_LABEL, SERVICE, Desired
from tests.unit.plan.checks import examples

VARIABLE = "INGRESSCTL_KSERVE_RELEASES"
"""Names a folder with `RELEASE/STEP/{before,edit,after}.yaml`, recorded on KServe's releases."""

_BLOCK = re.compile(r"```(\w+)\n(.*?)```", re.DOTALL)
_VALUE_FLAGS = (
    "--setup",
    "--provider",
    "--write",
    "--kserve-release",
    "--compat",
    "--set",
    "--assume",
    "-n",
)
_PLAIN_FLAGS = ("--knative-serving", "--prune")
_ROUTE = Ref(*HTTP_ROUTE, SERVICE.namespace, SERVICE.name)
_RENDERED = ("Chart.yaml", "kustomization.yaml", ".ingressctl.yaml")


class Inputs(NamedTuple):
    """The objects of `--against` and `-f`, and the other flags."""

    stored: list
    written: list
    flags: tuple = ()


class Situation(NamedTuple):
    """`load` returns None if the inputs are not plain manifests."""

    name: str
    load: Callable

    def __str__(self):
        return self.name


def list_repros(cases=folders.CASES):
    return [Situation(path.parent.name, partial(_load_repro, path)) for path in cases]


def list_examples():
    texts = sorted(finding_help.load_documentation().items())
    examples = ((code, dict(_BLOCK.findall(text.example))) for code, text in texts)
    return [Situation(code, partial(_load_example, blocks)) for code, blocks in examples if blocks]


def list_unit_examples():
    def load(example):
        return Inputs([], list(example.finds))

    return [Situation(f"unit-{item.code}", partial(load, item)) for item in examples.EXAMPLES]


def list_simulated():
    def load(state):
        return Inputs(unhealthy_states.run(state).objects, [], ("--setup", state.setup))

    return [Situation(str(state), partial(load, state)) for state in unhealthy_states.STATES]


def list_variations():
    """Return simulated states with what KServe or a user has left in them."""

    def load(state, edit, setup):
        objects = unhealthy_states.run(unhealthy_states.State(*state.split())).objects
        stored = {ref_of(obj): copy.deepcopy(obj) for obj in objects}
        written = edit(stored) or []
        return Inputs(list(stored.values()), written, ("--setup", setup))

    return [Situation(item[1].__name__[1:], partial(load, *item)) for item in _VARIATIONS]


def _leave_canary_weight(stored):
    backends = stored[_ROUTE]["spec"]["rules"][0]["backendRefs"]
    backends.append({**backends[0], "name": "m-blue-predictor"})


def _leave_tag_route(stored):
    route = stored["tag"] = copy.deepcopy(stored[_ROUTE])
    route["metadata"] |= {"name": "m-predictor-tag-stable", "uid": "tag"}
    route["spec"]["hostnames"] = ["stable-m-predictor-team-a.example.com"]


def _leave_alias_as_address(stored):
    stored[SERVICE]["status"]["address"] = {"url": "http://m-incluster.team-a.svc.cluster.local"}


def _scale_to_zero(stored):
    patch = {"spec": {"predictor": {"minReplicas": 0}}}
    return [apply_merge_patch(stored[SERVICE], patch)]


def _make_private(stored):
    patch = {"metadata": {"labels": {KNATIVE_LABEL: "cluster-local"}}}
    return [apply_merge_patch(stored[SERVICE], patch)]


def _annotate(stored, annotations):
    return [apply_merge_patch(stored[SERVICE], {"metadata": {"annotations": annotations}})]


def _choose_autoscaler(stored):
    return _annotate(stored, {"serving.kserve.io/autoscalerClass": "hpa"})


def _require_keys(stored):
    return _annotate(stored, {API_KEYS: "keys"})


def _bypass_keys(stored):
    spec = {**stored[_ROUTE]["spec"], "hostnames": ["open.example.org"]}
    metadata = {"name": "open", "namespace": SERVICE.namespace}
    header = {key: stored[_ROUTE][key] for key in ("apiVersion", "kind")}
    return [*_require_keys(stored), {**header, "metadata": metadata, "spec": spec}]


def _call_private_service(stored):
    manifests = Desired("Standard", "Standard", is_private=True, graph_timeout=1).build()
    return [manifests[SERVICE], manifests[GRAPH]]


_VARIATIONS = (
    ("kserve Standard healthy", _leave_canary_weight, "kserve"),
    ("kserve Standard healthy", _leave_tag_route, "kserve"),
    ("kserve Standard healthy", _leave_alias_as_address, "kserve"),
    ("kserve Standard healthy", _scale_to_zero, "kserve"),
    ("kserve Knative healthy", _choose_autoscaler, "kserve"),
    ("beside Knative transformer-removed", _make_private, "kserve"),
    ("beside Knative healthy", _require_keys, "beside"),
    ("beside Standard healthy", _call_private_service, "beside"),
    ("ingressctl Standard healthy", _bypass_keys, "ingressctl"),
)
"""The state, the function that edits it and returns the manifests to apply, and the set-up."""


def list_recordings():
    """Return each recorded state, and each edit that was applied to one."""
    found = [Situation(step.name, partial(_load_step, step)) for step in recordings.list_steps()]
    folder = os.environ.get(VARIABLE)
    for after in sorted(Path(folder).glob("*/*/after.yaml")) if folder else ():
        step = after.parent
        name = f"{step.parent.name}/{step.name}"
        edit = [step / "before.yaml"], [step / "edit.yaml"]
        found.append(Situation(f"{name}/edit", partial(_load_files, *edit)))
        found.append(Situation(f"{name}/after", partial(_load_files, [after], [])))
    return found


def _load_step(step):
    return Inputs([*step.build_configuration(), *step.read_after()], [], ("--setup", step.setup))


def _load_repro(path):
    words = [str(word) for word in yaml.safe_load(path.read_text())["args"]]
    if any(item.name in _RENDERED for item in path.parent.rglob("*")):
        return None

    def list_paths(flag):
        paths = [path.parent / value for value in _list_values(words, flag) if value != "none"]
        return [file for item in paths for file in sorted(item.rglob("*.y*ml")) or [item]]

    return _load_files(list_paths("--against"), list_paths("-f"), _select_flags(words))


def _load_example(blocks):
    flags = _select_flags(shlex.split(blocks.get("sh", "")))
    if "diff" not in blocks:
        return _parse_inputs([], [blocks["yaml"]], flags)
    lines = blocks["diff"].splitlines(keepends=True)
    old, new = ("".join(line[1:] for line in lines if line[0] != sign) for sign in "+-")
    return _parse_inputs([old], [new], flags)


def _load_files(stored, written, flags=()):
    if not all(path.is_file() for path in (*stored, *written)):
        return None
    texts = ([path.read_bytes() for path in paths] for paths in (stored, written))
    return _parse_inputs(*texts, flags)


def _parse_inputs(stored, written, flags):
    try:
        sides = [[obj for text in texts for obj in _parse(text)] for texts in (stored, written)]
    except yaml.YAMLError:
        return None
    return Inputs(*sides, flags) if any(sides) else None


def _parse(text):
    for document in yaml.load_all(text, yaml.CSafeLoader):
        for obj in document.get("items", [document]) if isinstance(document, dict) else ():
            if "kind" in obj and "apiVersion" in obj and isinstance(obj.get("metadata"), dict):
                yield json.loads(json.dumps(obj, default=lambda time: f"{time:%FT%TZ}"))


def _list_values(words, flag):
    return [value for name, value in pairwise(words) if name == flag]


def _select_flags(words):
    pairs = ((flag, value) for flag in _VALUE_FLAGS for value in _list_values(words, flag))
    return (*(word for pair in pairs for word in pair), *(set(words) & set(_PLAIN_FLAGS)))
