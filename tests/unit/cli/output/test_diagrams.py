"""Graph diagrams show every step, terminate on cycles, and escape names."""

import re
from typing import Any
from xml.etree import ElementTree

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ingressctl.cli.output.diagrams import dot, mermaid, svg, tree
from ingressctl.cli.output.diagrams.model import Box, Diagram, Edge
from tests.unit.cli.output.diagrams import build_diagram, drawn, node

SVG = "{http://www.w3.org/2000/svg}"
TEXTS = st.text(st.characters(codec="utf-8", exclude_categories=("Cc", "Cs")), max_size=12)
ROUTERS = st.sampled_from(["Sequence", "Splitter", "Ensemble", "Switch"])


@st.composite
def diagrams(draw: st.DrawFn) -> Diagram:
    """Arbitrary graphs, with cycles, missing nodes and names that need escaping."""
    names = ["root", *draw(st.lists(TEXTS, max_size=4, unique=True))]
    target = st.one_of(
        st.fixed_dictionaries({"nodeName": st.sampled_from([*names, "nobody"])}),
        st.fixed_dictionaries({"serviceName": TEXTS}),
        st.fixed_dictionaries({"serviceUrl": TEXTS}),
    )
    more = st.fixed_dictionaries(
        {}, optional={"name": TEXTS, "condition": TEXTS, "weight": st.integers(-5, 200)}
    )
    step = st.tuples(target, more).map(lambda pair: pair[0] | pair[1])
    found = {name: node(draw(ROUTERS), *draw(st.lists(step, max_size=4))) for name in names}
    return build_diagram(**found)


def test_a_splitter_shows_shares_by_the_sum_of_its_weights() -> None:
    shown = build_diagram(
        root=node("Splitter", {"serviceName": "a", "weight": 1}, {"serviceName": "b", "weight": 3})
    )
    assert [line.text for line in shown.edges] == ["1\n25 %", "2\n75 %"]


def test_a_switch_shows_conditions_and_the_default() -> None:
    shown = build_diagram(
        root=node("Switch", {"condition": "a.b", "serviceName": "x"}, {"serviceName": "y"})
    )
    assert [line.text for line in shown.edges] == ["1\nif a.b", "2\notherwise"]


def test_a_fallback_is_a_line_of_its_own() -> None:
    steps = {"serviceName": "a", "fallback": {"nodeName": "spare"}}
    shown = build_diagram(
        root=node("Sequence", steps), spare=node("Sequence", {"serviceName": "b"})
    )
    (fallback,) = (line for line in shown.edges if line.dashed)
    assert fallback.end == "g/spare"


def test_a_loop_is_drawn_once() -> None:
    shown = build_diagram(
        root=node("Sequence", {"nodeName": "next"}), next=node("Sequence", {"nodeName": "root"})
    )
    assert [box.text for box in shown.boxes] == ["root\nSequence", "next\nSequence"]
    assert list(tree.render(shown))[-1].endswith("root · Sequence (see above)")


def test_a_graph_that_is_a_step_is_drawn_within() -> None:
    """The nested graph is drawn once, although two steps call it and it calls back."""
    inner = node("Switch", {"serviceName": "a"}, {"graphName": "g"})
    steps = ({"graphName": "inner"}, {"graphName": "inner"}, {"graphName": "elsewhere"})
    shown = drawn(g={"root": node("Sequence", *steps)}, inner={"root": inner})
    assert list(tree.render(shown)) == [
        "InferenceGraph a/g",
        "└─ root · Sequence",
        "   ├─ 1 -> InferenceGraph inner · Switch",
        "   │  ├─ 1, otherwise -> InferenceService a",
        "   │  └─ 2, otherwise -> root · Sequence (see above)",
        "   ├─ 2 -> InferenceGraph inner · Switch (see above)",
        "   └─ 3 -> InferenceGraph elsewhere",
    ]


def test_missing_node_is_shown_as_not_found() -> None:
    shown = build_diagram(root=node("Sequence", {"nodeName": "nobody"}))
    assert [box.text for box in shown.boxes if box.shape == "missing"] == ["nobody\nnot found"]


def test_a_node_that_nothing_leads_to_stands_for_itself() -> None:
    shown = build_diagram(root=node("Sequence", {"serviceName": "a"}), lost=node("Switch"))
    assert [box.key for box in shown.find_roots()] == ["g/root", "g/lost"]


def test_a_terminal_without_utf8_gets_ascii() -> None:
    shown = build_diagram(root=node("Sequence", {"serviceName": "a"}, {"serviceName": "b"}))
    assert "\n".join(tree.render(shown, tree.ASCII)).isascii()


@pytest.mark.slow
@given(diagrams())
def test_tree_shows_every_box(shown: Diagram) -> None:
    lines = list(tree.render(shown))
    for box in shown.boxes:
        assert any(box.text.replace("\n", " · ") in line for line in lines)


@given(diagrams())
def test_svg_is_xml_with_every_box_and_none_over_another(shown: Diagram) -> None:
    root = ElementTree.fromstring("\n".join(svg.render(shown)))
    boxes = [
        tuple(float(rect.attrib[key]) for key in ("x", "y", "width", "height"))
        for rect in root.iter(f"{SVG}rect")
    ]
    assert len(boxes) == len(shown.boxes)
    for number, (x, y, width, height) in enumerate(boxes):
        for x2, y2, width2, height2 in boxes[:number]:
            apart = x + width <= x2 or x2 + width2 <= x or y + height <= y2 or y2 + height2 <= y
            assert apart
    paths = [path for path in root.iter(f"{SVG}path") if "marker-end" in path.attrib]
    assert len(paths) == len({(line.start, line.end, line.dashed) for line in shown.edges})


def test_lines_between_the_same_boxes_do_not_hide_one_another() -> None:
    steps = ({"condition": name, "nodeName": "next"} for name in ("a", "b"))
    shown = build_diagram(root=node("Switch", *steps), next=node("Sequence", {"serviceName": "x"}))
    root = ElementTree.fromstring("\n".join(svg.render(shown)))
    places = [(text.attrib["x"], text.attrib["y"]) for text in root.iter(f"{SVG}text")]
    assert len(places) == len(set(places))
    labels = [text.text for text in root.iter(f"{SVG}text")]
    assert {"if a", "if b"} <= set(labels)


def test_limits_of_a_step_are_shown() -> None:
    step = {"serviceName": "a", "timeout": "2s", "retries": {"attempts": 2}}
    assert (
        build_diagram(root=node("Sequence", step)).edges[0].text
        == "1\ntimeout 2s\nup to 3 attempts"
    )


def test_an_object_is_the_root_of_its_own_tree() -> None:
    lines = (Edge("InferenceGraph a/g", "Service a/g"),)
    boxes = (
        Box("InferenceGraph a/g", "InferenceGraph a/g\nready"),
        Box("Service a/g", "Service a/g"),
    )
    shown = Diagram("InferenceGraph a/g", boxes, lines)
    assert list(tree.render(shown)) == ["InferenceGraph a/g · ready", "└─ Service a/g"]


@given(diagrams())
def test_dot_quotes_every_name(shown: Diagram) -> None:
    text = "\n".join(dot.render(shown))
    bare = re.sub(r'"(?:[^"\\]|\\.)*"', "Q", text, flags=re.DOTALL)
    assert '"' not in bare
    statements = [line for line in bare.splitlines() if line.startswith("  Q")]
    assert len(statements) == len(shown.boxes) + len(shown.edges)


@given(diagrams())
def test_mermaid_quotes_every_name(shown: Diagram) -> None:
    lines = list(mermaid.render(shown))
    assert len(lines) == 1 + len(shown.boxes) + len(shown.edges)
    box = re.compile(r'  n\d+(\("[^"<>`]*"\)|\["[^"<>`]*"\]|\{\{"[^"<>`]*"\}\})')
    line = re.compile(r'  n\d+ -(\.-)?>(\|"[^"<>`]*"\|)? n\d+')
    for text in lines[1:]:
        plain = text.replace("<br>", " ").replace("-->", "->")
        assert box.fullmatch(plain) or line.fullmatch(plain), text


@pytest.mark.parametrize("form", [tree, dot, mermaid, svg])
def test_graph_without_nodes_renders(form: Any) -> None:
    assert list(form.render(build_diagram()))
