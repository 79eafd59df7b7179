"""Parsing of `--compat`."""

import re
from pathlib import Path

import pytest

from ingressctl.api.switches import Switch
from ingressctl.core.compat import differences
from ingressctl.core.compat.differences import BETTER, KSERVE, Compat, UnknownSwitchError


def test_kserve_is_all_off_and_better_all_on() -> None:
    assert not any(KSERVE.is_enabled(row.id) for row in differences.TABLE)
    assert all(BETTER.is_enabled(row.id) for row in differences.TABLE)


def test_an_alias_switches_its_whole_row() -> None:
    compat = Compat.parse("kserve,+F47")
    assert compat.is_enabled("Q4")
    assert not compat.is_enabled("Q5")
    assert not Compat.parse("better,-Q4").is_enabled("F47")


@pytest.mark.parametrize(
    ("report", "difference"),
    [
        ("F19", "IG-D6"),
        ("F20", "IG-D12"),
        ("F65", "IG-D38"),
        ("F73", "IG-D31"),
        ("F74", "IG-R17"),
    ],
)
def test_graph_report_ids_are_aliases_of_switches(report: str, difference: str) -> None:
    assert Compat.parse(f"kserve,+{report}").on == {difference}


@pytest.mark.parametrize("text", ["", "best", "kserve,Q4", "kserve,+Q9999", "better,-", "kserve,*"])
def test_invalid_compat_value_is_rejected(text: str) -> None:
    with pytest.raises(UnknownSwitchError):
        Compat.parse(text)


def test_safety_rules_cannot_be_disabled() -> None:
    assert KSERVE.is_enabled("F110")
    assert Compat.parse("kserve,+F110").on == KSERVE.on
    with pytest.raises(UnknownSwitchError, match="cannot be switched off"):
        Compat.parse("better,-Q8")


def test_every_switch_is_asked_for_by_some_rule() -> None:
    """An unused switch would document a difference that does not exist."""
    package = Path(differences.__file__).parents[2]
    code = "".join(
        path.read_text("utf-8")
        for path in package.rglob("*.py")
        if path != Path(differences.__file__)
    )
    asked = set(re.findall(r"(?:differs|is_enabled)\(\s*(?:switches\.)?Switch\.(\w+)", code))
    idle = [row.id for row in differences.TABLE if Switch(row.id).name not in asked]
    assert idle == []


def test_no_id_stands_in_two_rows() -> None:
    rows = (*differences.TABLE, *differences.ALWAYS)
    ids = [identity for row in rows for identity in row.ids]
    assert len(ids) == len(set(ids))


def test_every_switch_is_described_in_sentences() -> None:
    for row in differences.TABLE:
        for text in (row.reference, row.better, row.why):
            assert text.endswith("."), row.id


def test_names_and_ids_select_the_same_switch() -> None:
    for row in differences.TABLE:
        assert Compat.parse(f"kserve,+{row.name}").on == {row.id}
    assert not Compat.parse("better,-Q7").is_enabled(Switch.PRUNE_STALE_ROUTES)


def test_every_constant_is_described() -> None:
    assert sorted(row.id for row in (*differences.TABLE, *differences.ALWAYS)) == sorted(Switch)


def test_a_misspelled_name_gets_a_suggestion() -> None:
    with pytest.raises(UnknownSwitchError, match="did you mean prune-stale-routes"):
        Compat.parse("better,-prune-stale-route")
