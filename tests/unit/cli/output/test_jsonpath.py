"""JSONPath expressions in kubectl's syntax."""

import pytest

from ingressctl.cli.output import jsonpath

LIST = {
    "items": [
        {
            "metadata": {"name": "a", "annotations": {"ingressctl.dev/paused": "true"}},
            "status": {
                "url": "http://a",
                "conditions": [{"type": "Ready", "status": "False"}, {"type": "X", "status": "T"}],
            },
            "weights": [90, 10],
        },
        {"metadata": {"name": "b"}, "weights": [1, 2, 3]},
    ]
}


@pytest.mark.parametrize(
    ("template", "text"),
    [
        (".items[*].metadata.name", "a b"),
        ("{.items[*].metadata.name}", "a b"),
        ("{$.items[0].metadata.name}", "a"),
        ("{.items[-1].metadata.name}", "b"),
        ("{.items[1].weights[0:2]}", "1 2"),
        ("{.items[1].weights[::2]}", "1 3"),
        ("{.items[1].weights[0,2]}", "1 3"),
        ("{.items[0].weights}", "[90,10]"),
        ("{..name}", "a b"),
        ("{.items[0]['status']['url']}", "http://a"),
        ("{.items[0].metadata['name','nothing']}", "a"),
        (r"{.items[0].metadata.annotations.ingressctl\.dev/paused}", "true"),
        ('{.items[0].status.conditions[?(@.type=="Ready")].status}', "False"),
        ("{.items[?(@.status)].metadata.name}", "a"),
        ("{.items[?(@.weights[0]<2)].metadata.name}", "b"),
        ("{.items[?(@.metadata.name>1)].metadata.name}", ""),
        ('{range .items[*]}{.metadata.name}{"\\t"}{.weights[0]}{"\\n"}{end}', "a\t90\nb\t1\n"),
        ("name: {.items[0].metadata.name}!", "name: a!"),
        ("{.nothing.there}", ""),
        ("{.items[0].metadata.name.more}", ""),
        ("{'{}'}", "{}"),
    ],
)
def test_a_path_picks(template: str, text: str) -> None:
    assert jsonpath.render(template, LIST) == text


@pytest.mark.parametrize(
    ("template", "message"),
    [
        ("{.items[*}", "unclosed bracket"),
        ("{.items", "unclosed brace"),
        ("{range .items[*]}{.x}", "{range} has no matching {end}"),
        ("{end}", "has no matching {range}"),
        ("{items}", "is not a valid path"),
        ("{.items[?(x)]}", "is not a valid filter"),
        ("{.items[?(@.a==b)]}", "neither a number nor a quoted"),
        ("{.items[::0]}", "cannot be 0"),
        ("{'open}", "unclosed"),
    ],
)
def test_invalid_template_is_rejected(template: str, message: str) -> None:
    with pytest.raises(jsonpath.JsonPathError, match=message.replace("{", r"\{")):
        jsonpath.render(template, LIST)
