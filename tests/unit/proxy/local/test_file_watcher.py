"""Detecting file changes."""

import asyncio
import os
from pathlib import Path

import pytest

from ingressctl.proxy.local import file_watcher


def changed(path: Path, act: object, *, recursive: bool = False) -> bool:
    before = file_watcher.compute_signature([path], recursive=recursive)
    assert callable(act)
    act()
    return before != file_watcher.compute_signature([path], recursive=recursive)


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "a.yaml").write_text("a")
    (tmp_path / "sub").mkdir()
    (tmp_path / "sub" / "b.yaml").write_text("b")
    return tmp_path


def test_writing_adding_and_removing_are_changes(folder: Path) -> None:
    assert changed(folder, lambda: (folder / "a.yaml").write_text("longer"))
    assert changed(folder, lambda: (folder / "new.yaml").write_text("n"))
    assert changed(folder, (folder / "new.yaml").unlink)
    assert not changed(folder, (folder / "a.yaml").read_text)


def test_a_file_replaced_by_another_of_equal_size_is_a_change(folder: Path) -> None:
    """Editors often save by writing a new file and renaming it."""
    other = folder.parent / f"{folder.name}.tmp"
    other.write_text("a")
    stamp = (folder / "a.yaml").stat().st_mtime_ns
    os.utime(other, ns=(stamp, stamp))
    assert changed(folder / "a.yaml", lambda: other.replace(folder / "a.yaml"))


def test_subfolders_count_when_they_are_read(folder: Path) -> None:
    inside = folder / "sub" / "b.yaml"
    assert changed(folder, lambda: inside.write_text("longer"), recursive=True)
    assert not changed(folder, lambda: inside.write_text("longer still"), recursive=False)


def test_a_file_that_vanishes_is_a_change_and_no_error(folder: Path) -> None:
    assert changed(folder / "a.yaml", (folder / "a.yaml").unlink)


def test_links_that_lead_back_come_to_an_end(folder: Path) -> None:
    (folder / "sub" / "back").symlink_to(folder)
    assert file_watcher.compute_signature([folder], recursive=True)


async def test_change_between_read_and_watch_is_detected(tmp_path: Path) -> None:
    path = tmp_path / "a.yaml"
    path.write_text("one")
    seen = file_watcher.compute_signature([path], recursive=False)
    path.write_text("another")
    changes = file_watcher.watch([str(path)], recursive=False, seen=seen)
    async with asyncio.timeout(10):
        assert await anext(changes) == {str(path)}
    await changes.aclose()
