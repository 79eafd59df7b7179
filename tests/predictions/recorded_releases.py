"""Read what `e2e.recorder` recorded on the real releases of KServe."""

from dataclasses import dataclass
from pathlib import Path

import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch

FOLDER = Path(__file__).with_name("recorded")
PLATFORM = "platform.yaml"


@dataclass(frozen=True)
class Step:
    """One `kubectl apply`, with the cluster's objects before it and once they had settled."""

    release: str
    name: str
    applied: list
    is_rejected: bool
    before: list
    after: list

    def __str__(self):
        return f"{self.release}/{self.name}"


def list_steps():
    """Return the steps of every history on every release."""
    steps = []
    for folder in sorted(FOLDER.iterdir()):
        platform = _load(folder / PLATFORM)
        for path in sorted(path for path in folder.glob("*.yaml") if path.name != PLATFORM):
            steps += _iter_steps(path, platform)
    return steps


def _iter_steps(path, platform):
    history = _load(path)
    after = apply_merge_patch(platform, history["start"])
    for step in history["steps"]:
        before, after = after, apply_merge_patch(after, step["changes"])
        name = f"{path.stem}/{step['name']}"
        objects = list(before.values()), list(after.values())
        yield Step(path.parent.name, name, step["applied"], step["rejected"], *objects)


def _load(path):
    return yaml.load(path.read_text(), yaml.CSafeLoader)
