"""`inspect.signature`, and so `help` and `mock.create_autospec`, evaluate annotations."""

import importlib
import inspect
import pkgutil

import ingressctl


def iter_definitions(module):
    for value in list(vars(module).values()):
        is_definition = inspect.isclass(value) or inspect.isfunction(value)
        if is_definition and value.__module__ == module.__name__:
            yield value
            yield from filter(inspect.isfunction, vars(value).values())


def test_no_annotation_needs_a_name_that_only_type_checkers_import():
    broken = set()
    for item in pkgutil.walk_packages(ingressctl.__path__, "ingressctl."):
        if item.name.endswith("__main__"):
            continue
        for definition in iter_definitions(importlib.import_module(item.name)):
            try:
                inspect.get_annotations(definition)
            except NameError:
                broken.add(item.name)
    assert not broken, f"add `from __future__ import annotations` to {sorted(broken)}"
