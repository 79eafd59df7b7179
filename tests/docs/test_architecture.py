"""The paths on the architecture page exist."""

import re

import pytest

from tools.docs.generator import ROOT

PAGE = (ROOT / "docs/development/architecture.md").read_text("utf-8")
FEATURES = PAGE.partition("\n## Features\n")[2].partition("\n## ")[0]
ROWS = re.findall(r"^\| (.+) \| (`.+`) \| (`.+`) \|$", FEATURES, re.MULTILINE)


def list_missing(folder, cell):
    return [path for path in re.findall(r"`(.+?)`", cell) if not any(folder.glob(path))]


def test_every_row_of_the_features_is_checked():
    assert len(ROWS) == FEATURES.count("\n| ") - 1 > 0


@pytest.mark.parametrize(("feature", "code", "tests"), ROWS, ids=[row[0] for row in ROWS])
def test_the_code_and_the_tests_of_a_feature_exist(feature, code, tests):
    assert list_missing(ROOT / "ingressctl", code) + list_missing(ROOT, tests) == []


def test_every_other_path_ends_that_of_a_file_or_folder():
    """Most tables give a path relative to a package that their text names."""
    folders = ("ingressctl", "tests", "e2e", "tools")
    files = "".join(f"/{file}\n" for name in folders for file in (ROOT / name).rglob("*.py"))
    paths = re.findall(r"`(?:\.\./)?([\w/]+(?:\.py|/))`", PAGE)
    assert [path for path in paths if f"/{path}" not in files] == []
