"""Hypothesis strategies that replace parts of an object with arbitrary JSON."""

from typing import Any

from hypothesis import strategies as st

SCALARS = (
    st.none()
    | st.booleans()
    | st.integers()
    | st.floats(allow_nan=False)
    | st.text(max_size=12)
    | st.sampled_from(
        ["", "{{", "{{ .Name }}", "True", "http://", "a.b", "*", "/", "-1", "a" * 300]
    )
)
JSON = st.recursive(
    SCALARS,
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=6), inner, max_size=3)
    ),
    max_leaves=6,
)


def paths(value: Any, prefix: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
    found = [prefix] if prefix else []
    items = (
        value.items()
        if isinstance(value, dict)
        else enumerate(value)
        if isinstance(value, list)
        else ()
    )
    for key, inner in items:
        found += paths(inner, (*prefix, key))
    return found


def broken(obj: dict[str, Any], path: tuple[Any, ...], value: Any) -> None:
    place: Any = obj
    for key in path[:-1]:
        place = place[key]
    place[path[-1]] = value
