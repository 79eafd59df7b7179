"""`inspect.signature` evaluates annotations, and a plugin's tests may call it on the public API."""

import inspect
import pkgutil

from tests.docs import public_api


def iter_definitions(value):
    if inspect.isfunction(value):
        yield value
    elif inspect.isclass(value):
        for base in value.__mro__:
            yield base
            yield from filter(inspect.isfunction, vars(base).values())


def test_no_public_annotation_needs_a_name_that_only_type_checkers_import():
    broken = set()
    for module, name in public_api.iter_names():
        for definition in iter_definitions(pkgutil.resolve_name(f"{module}:{name}")):
            try:
                inspect.get_annotations(definition)
            except NameError:
                broken.add(definition.__module__)
    assert not broken, f"import the types at run time in {sorted(broken)}"
