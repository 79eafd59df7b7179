"""The diff of long texts is correct, and as short as difflib's for ordinary edits."""

import random

import pytest

from ingressctl.api.formats.messages.line_diff import LineMatcher


def count_changed(old, new):
    """Return the number of removed and added lines, after checking that they give the new text."""
    rebuilt, changed = [], 0
    for tag, start, end, new_start, new_end in LineMatcher(old, new).get_opcodes():
        rebuilt += old[start:end] if tag == "equal" else new[new_start:new_end]
        changed += 0 if tag == "equal" else end - start + new_end - new_start
    assert rebuilt == new
    return changed


@pytest.mark.parametrize("distinct", [2, 40, 10**9])
def test_scattered_edits_are_found(distinct):
    rng = random.Random(distinct)
    for _ in range(3):
        old = [rng.randrange(distinct) for _ in range(rng.randrange(400, 900))]
        new = old.copy()
        for _ in range(10):
            position = rng.randrange(len(new))
            new[position : position + rng.randrange(2)] = [-1] * rng.randrange(2)
        assert count_changed(old, new) <= (20 if distinct > 2 else len(old))


def test_repeated_lines_between_edits_stay_unchanged():
    old, new = (
        [
            line
            for i in range(2000)
            for line in (f"- name: {i}", "  type: a", f"  mean: {i}.{digit}")
        ]
        for digit in (1, 2)
    )
    assert count_changed(old, new) == 2 * 2000


@pytest.mark.parametrize(("old", "new"), [([], [1] * 400), ([1] * 400, []), ([1] * 400, [1] * 900)])
def test_lines_that_are_only_added_or_removed(old, new):
    assert count_changed(old, new) == abs(len(old) - len(new))


def test_a_moved_block_is_removed_and_added_once():
    lines = list(range(1000))
    assert count_changed(lines, lines[100:] + lines[:100]) == 200
