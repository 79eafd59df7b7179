"""Taking over a cluster from KServe causes no unexplained change."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from ingressctl.cli import plugins
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import overlay
from ingressctl.plan.preview import builder
from tests.takeover.recordings import FOLDERS, documents


def preview_of(folder: Path, compat: str) -> builder.Preview:
    base = Snapshot.of(item.obj for path in folder.glob("*.yaml") for item in documents(path))
    written = documents(folder / "inferenceservices.yaml")
    return builder.build_preview(
        overlay.build(base, written, namespace="default"),
        Settings(compat=Compat.parse(compat)),
        now=datetime(2026, 12, 1, tzinfo=UTC),
        providers=plugins.load_providers(),
    )


@pytest.mark.parametrize("folder", FOLDERS, ids=lambda folder: folder.name)
def test_nothing_changes_under_kserve(folder: Path) -> None:
    """The same names, hosts, matches, headers, weights and labels."""
    seen = preview_of(folder, "kserve")
    assert len(seen.overlay.inputs) > 30
    assert not seen.rejections
    assert not seen.errors
    assert [(change.action, change.ref) for change in seen.iter_changes()] == []


@pytest.mark.slow
@pytest.mark.parametrize("folder", FOLDERS, ids=lambda folder: folder.name)
def test_every_change_under_better_carries_an_id(folder: Path) -> None:
    """Every change names the switches that cause it."""
    seen = preview_of(folder, "better")
    changes = list(seen.iter_changes())
    assert changes, "the dump must contain services that the switches affect"
    assert [change.ref for change in changes if not change.differences] == []
    assert sum(seen.count_by_switch().values()) >= len(changes)


@pytest.mark.slow
@pytest.mark.parametrize("folder", FOLDERS, ids=lambda folder: folder.name)
def test_switching_the_named_differences_off_leaves_nothing(folder: Path) -> None:
    """Turning off the named switches removes every change."""
    named = preview_of(folder, "better").count_by_switch()
    compat = ",".join(("better", *(f"-{identity}" for identity in named)))
    assert list(preview_of(folder, compat).iter_changes()) == []
