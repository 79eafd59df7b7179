"""In-place edits change only the text of the values that differ."""

import json

import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from ingressctl.plan.manifests import yaml_editor, yaml_parser

EDITS = {
    "spacing": ("# é😀\na:   1  # why\n\nb: { c: 2 }\n", "# é😀\na:   25  # why\n\nb: { c: 3 }\n"),
    "quotes": ("a: 'x'\nb: \"x\"\nc: x\nd: x\n", "a: 'it''s'\nb: \"z\"\nc: z\nd: \"no\"\n"),
    "add": ("a:\n    b: 1 # b\n# end\n", "a:\n    b: 1 # b\n    c: 2\n# end\n"),
    "add-at-two-levels": ("a:\n  b: 1", "a:\n  b: 1\n  c: 2\nd: 3"),
    "add-after-text": ("a: |\n  x\n\n# end\n", "a: |\n  x\nb: 1\n\n# end\n"),
    "omitted-value": ("a:  # note\nb: 1\n", "a: 2  # note\nb: 1\n"),
    "remove-last": ("a: 1\nb: 2", "a: 1"),
    "remove-text": ("a: 1\nb: |\n  x\n\n# c\nc: 1\n", "a: 1\n\n# c\nc: 1\n"),
    "remove-item": ("a:\n- # one\n  b: 1\n# two\n- b: 2\n", "a:\n# two\n- b: 2\n"),
    "insert-item": ("a:\n# w\n- --w=2 # two\n", 'a:\n- "--f"\n# w\n- "--w=3" # two\n'),
    "insert-between": ("a: [1, 3]\n", "a: [0, 1, 2, 3]\n"),
    "reorder": (
        "a:\n- name: b  # bee\n- name: c\n- name: d\n",
        "a:\n- name: c\n- name: d\n- name: b  # bee\n",
    ),
    "move-out-of-a-list": (
        "p:\n  u: 1 # old\n  v: 1\nc:\n- p:\n    # why\n    v: 2  # vee\n    u: '# 2' # new\n",
        'p:\n  # new\n  u: "# 2" # old\n  # why\n  v: 2  # vee\n',
    ),
    "remove-after-dash": ("a:\n  - b: 1\n    c: 2\n", "a:\n  - c: 2\n"),
    "remove-only-key": ("a:\n  b: 1\nc: 1\n", "a: {}\nc: 1\n"),
    "flow": ("a: {b: 1, c: 2, d: 3}\n", "a: {c: 2}\n"),
    "unrelated-anchor": ("a: &x [1]\nb: *x\nc: 1\n", "a: &x [1]\nb: *x\nc: 2\n"),
    "changed-anchor": ("a: &x 1\nb: *x\n", "a: &x 2\nb: 1\n"),
    "changed-alias": ("a: &x 1\nb: *x # b\n", "a: &x 1\nb: 2 # b\n"),
    "removed-anchor": ("z: 0\na: &x {c: 1}\nb: *x\n", "z: 0\nb:\n  c: 1\n"),
    "merge": ("a: &x {c: 1}\nb:\n  <<: *x\n", "a: &x {c: 2}\nb:\n  <<: *x\n  c: 1\n"),
    "duplicate-key": ("a: 1\na: 2\n", "a: 1\na: 3\n"),
    "boolean-key": ("on: 1\na: 2\n", "on: 1\na: 3\n"),
    "json": ('{\n\t"a": 1,\n\t"b": 2\n}\n', '{\n\t"a": "x",\n\t"c": 3\n}\n'),
}


def load(data):
    return next(yaml_parser.load(data)).value


@pytest.mark.parametrize("windows", [False, True])
@pytest.mark.parametrize("name", EDITS)
def test_only_changed_values_are_rewritten(name, windows):
    before, after = (
        ("\ufeff" + text.replace("\n", "\r\n") if windows else text).encode()
        for text in EDITS[name]
    )
    assert yaml_editor.edit_objects(before, lambda _: load(after)).data == after


def test_joined_files_are_edited_and_keep_only_their_first_byte_order_mark():
    joined = "\ufeffa: 1\n---\n\ufeffa: 2\n".encode()
    edited = yaml_editor.edit_objects(joined, lambda obj: {"a": obj["a"] + 5})
    assert edited.data.decode() == "\ufeffa: 6\n---\na: 7\n"


def test_the_comments_of_removed_values_are_returned_and_not_given_to_others():
    before = b"a:\n- name: b  # bee\n- name: c\nn: 1\nl:\n- n: 2  # two\n"
    after = b"a:\n- name: x\n- name: c\nn: 1\n"
    assert yaml_editor.edit_objects(before, lambda _: load(after)) == (after, ["# bee", "# two"])


def test_an_edit_that_would_change_another_value_is_rejected():
    with pytest.raises(yaml_editor.YamlEditError):
        yaml_editor.edit_objects(b"a: |+\n  x\n\n", lambda obj: {**obj, "b": 1})


KEYS = st.sampled_from("abc")
VALUES = st.recursive(
    st.sampled_from([None, 2, 30, "x", "no", "a, b", "a: #b", "two\nlines", ""]),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(KEYS, inner),
    max_leaves=6,
)
DUMPERS = [yaml.safe_dump, json.dumps, lambda value: yaml.safe_dump(value, indent=4)]


@settings(max_examples=300, deadline=None, derandomize=True)
@given(VALUES, VALUES, st.sampled_from(DUMPERS))
def test_any_value_can_be_replaced(old, new, dump):
    data = dump({"spec": old, "z": 1}).encode()
    edited = yaml_editor.edit_objects(data, lambda obj: {**obj, "spec": new})
    assert load(edited.data) == {"spec": new, "z": 1}
