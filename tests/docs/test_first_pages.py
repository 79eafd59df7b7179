"""The README and the tutorial stay short, and no example needs a flag for quiet."""

import re

from e2e import tutorial
from tools.docs import generator


def test_the_readme_fits_110_lines():
    assert len((generator.ROOT / "README.md").read_text("utf-8").splitlines()) <= 110


def test_the_tutorial_shifts_traffic_within_eight_commands_and_900_words():
    before, shift, _ = tutorial.CANARY.read_text("utf-8").partition(
        "$ kubectl apply -f iris-canary"
    )
    assert shift
    assert len(re.findall(r"(?m)^\$ ", before + shift)) <= 8
    assert len(before.split()) <= 900


def test_no_example_hides_its_notices():
    for page in generator.PAGES:
        assert not re.findall(r"(?m)^(?:\$ )?ingressctl .* -q\b", page.read_text("utf-8")), page
