"""A comparison prints the notices that concern the change, and counts the others."""

import pytest

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage.repository import GATE, save, start
from tests.cli.repository.files import obj, write


@pytest.mark.parametrize("command", tiers.sample(["check", "preview"]))
def test_notices_about_unchanged_files_are_counted(command):
    files = {"old.yaml": obj("example.org/v1", "Widget", "old", "lab"), "lint.yaml": "rules: []"}
    objects = start(files)
    objects["InferenceService/elm"]["spec"]["predictor"]["minReplicas"] = 3
    save(objects)
    write({"new.yaml": obj("example.org/v1", "BackupPolicy", "new", "lab")})
    names = ("BackupPolicy", "Widget", "lint.yaml", "notices about unchanged files")
    brief, full = run(command, *GATE).err, run(command, *GATE, "--show-all").err
    assert [name in brief for name in names] == [True, False, False, True]
    assert [name in full for name in names] == [True, True, True, False]
