"""The registry lists every annotation, with a valid example."""

import re
from pathlib import Path

import pytest

import ingressctl
from ingressctl.api.annotations import registry, spelling, validation

KEY = re.compile(r'"(ingressctl\.dev/[a-z-]+)"')
NOT_KEYS = {"ingressctl.dev/controller", "ingressctl.dev/webhook"}


def test_every_key_in_the_source_is_registered():
    paths = Path(ingressctl.__file__).parent.rglob("*.py")
    used = {key for path in paths for key in KEY.findall(path.read_text())}
    assert not used - registry.BY_KEY.keys() - registry.INTERNAL_KEYS - NOT_KEYS


@pytest.mark.parametrize("annotation", registry.ANNOTATIONS, ids=lambda item: item.key)
def test_the_example_is_valid_and_each_slip_is_recognized(annotation):
    assert validation.check(annotation, annotation.example) is None
    key = annotation.key
    for index in range(len(key) - 1):
        swapped = key[:index] + key[index + 1] + key[index] + key[index + 2 :]
        for typed in (swapped, key[:index] + key[index + 1 :], key[: index + 1] + key[index:]):
            if typed.count("/") == 1 and "/" not in key[index : index + 2]:
                assert spelling.has_our_domain(typed), typed
                assert spelling.find_meant(typed) is annotation, typed
