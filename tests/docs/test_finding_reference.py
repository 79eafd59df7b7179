"""Each finding code has a title, a cause, an example that produces it, and a fix."""

import json
import marshal
import re
import shlex
from pathlib import Path

import pytest

from ingressctl.cli import finding_help
from ingressctl.core import findings
from ingressctl.finding_codes import documentation, routes
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tools.docs import finding_reference

TEXTS = finding_help.load_documentation()
BLOCK = re.compile(r"```(\w+)\n(.*?)```", re.DOTALL)
RUNNABLE = sorted(code for code, text in TEXTS.items() if BLOCK.search(text.example))


def test_every_code_has_a_plain_title():
    untitled = [
        code for code, row in findings.TABLE.items() if not re.fullmatch(r"\w[^{}]+", row.title)
    ]
    assert not untitled, "give each a title without arguments in ingressctl/finding_codes"


def test_every_code_has_a_cause_an_example_and_a_fix():
    assert sorted(TEXTS) == sorted(findings.TABLE), 'see "Add a finding" in architecture.md'


def test_a_text_without_one_of_its_parts_does_not_count():
    source = 'A = define("IC1", "info", "a", "a")\n"""Cause: a\n\nExample: b%s"""'
    assert documentation.parse(source % "") == {}
    assert documentation.parse(source % "\n\nFix: c")["IC1"].fix == "c"


def test_the_texts_are_not_loaded_with_the_codes():
    compiled = marshal.dumps(compile(Path(routes.__file__).read_text(), "routes.py", "exec"))
    assert findings.TABLE["IC3501"].title.encode() in compiled
    assert TEXTS["IC3501"].fix.encode() not in compiled


def select_version(diff, omitted):
    return "".join(line[1:] for line in diff.splitlines(keepends=True) if line[0] != omitted)


@pytest.mark.parametrize("code", tiers.sample(RUNNABLE, 6))
def test_an_example_produces_its_finding(code, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    blocks = dict(BLOCK.findall(TEXTS[code].example))
    if "diff" in blocks:
        Path("old").mkdir()
        Path("old/example.yaml").write_text(select_version(blocks["diff"], "+"))
        Path("example.yaml").write_text(select_version(blocks["diff"], "-"))
        default = "ingressctl preview -f example.yaml --against git:HEAD"
    else:
        Path("example.yaml").write_text(blocks["yaml"])
        default = "ingressctl check -f example.yaml --against none"
    _, *words = shlex.split(blocks.get("sh", default).replace("git:HEAD", "old"))
    result = run(*words, "-o", "json")
    assert re.search(rf'"code": "{code}"|\[{code}\]', result.out + result.err), result


@pytest.mark.parametrize("argument", ["IC3501", "ic3501", "3501", "[IC3501]"])
def test_the_command_prints_the_whole_entry(argument):
    result = run("explain", argument)
    assert (result.code, result.err) == (0, "")
    assert result.out.startswith("IC3501: URL stops answering (warning)\n\nCause\n")
    assert "\n    +  labels: {networking.kserve.io/visibility: cluster-local}\n" in result.out
    for part in (TEXTS["IC3501"].cause, TEXTS["IC3501"].fix):
        assert " ".join(part.split()) in " ".join(result.out.split())


def test_the_index_has_one_line_and_an_anchor_for_each_code():
    index = finding_reference.format_index()
    assert re.findall(r'(?m)^- <a id="(\w+)">', index) == sorted(map(str.lower, TEXTS))
    assert '- <a id="ic3501"></a>`IC3501` URL stops answering (warning)\n' in index


def test_the_command_prints_json():
    entry = json.loads(run("explain", "IC3501", "-o", "json").out)
    assert list(entry) == ["code", "title", "level", "cause", "example", "fix"]


def test_an_unknown_code_is_an_error():
    result = run("explain", "IC9999")
    assert result.code == 2
    assert "there is no finding IC9999" in result.err
