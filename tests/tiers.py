"""Split a test's parameters between `make test` and `make test-slow`."""

import pytest

_ParameterSet = type(pytest.param())


def sample(values, count=1, *, unpack=True):
    """Return all the values as parameters, marked `slow` except for `count` evenly spread ones.

    The first value is always quick. Pass `unpack=False` if a tuple is the value of one argument.
    """
    values = list(values)
    quick = {index * len(values) // count for index in range(count)}
    return [
        value if index in quick else _mark_slow(value, unpack) for index, value in enumerate(values)
    ]


def _mark_slow(value, unpack):
    if isinstance(value, _ParameterSet):
        return pytest.param(*value.values, id=value.id, marks=(*value.marks, pytest.mark.slow))
    arguments = value if unpack and type(value) is tuple else (value,)
    return pytest.param(*arguments, marks=pytest.mark.slow)
