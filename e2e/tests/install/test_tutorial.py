"""The tutorial works as typed on the real KServe, and prints what it shows.

This test needs KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import os
import re

import pytest

from e2e import terminal
from e2e.addons import kserve
from e2e.bed import bed as beds
from e2e.history import kserve_cluster

pytestmark = [
    pytest.mark.full,
    pytest.mark.skipif(not os.environ.get(kserve.VARIABLE), reason=f"{kserve.VARIABLE} is not set"),
]

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "getting-started" / "tutorial.md"


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


class Reader:
    """Types one command at a time, and keeps the shell variables that the page sets."""

    def __init__(self, shell):
        self.shell = shell
        self.variables = []

    def type_block(self, block):
        for entry in re.split(r"(?m)^\$ (?!echo \$\?)", block.replace("\\\n", ""))[1:]:
            typed, _, exit_code = entry.partition("$ echo $?\n")
            command, *shown = typed.splitlines()
            if re.match(r"\w+=", command):
                self.variables.append(command)
            else:
                self.type_command(command, shown, int(exit_code or 0))

    def type_command(self, command, shown, exit_code):
        lines = [*self.variables, "set +e", f"{command} 2>&1", "printf '\\n%s' $?"]
        output = self.shell.run("\n".join(lines))
        print("$", command, output, sep="\n")
        assert int(output.split()[-1]) == exit_code, command
        for line in shown:
            assert " ".join(line.removesuffix("...").split()) in " ".join(output.split()), command

    def add_to_metadata(self, block):
        manifest = self.shell.folder / "iris.yaml"
        manifest.write_text(manifest.read_text().replace("\nspec:\n", f"\n{block}spec:\n"))


def test_the_tutorial_works_as_typed(bed, pods):
    kserve_cluster.install_for_tutorial(bed)
    reader = Reader(terminal.Terminal(bed))
    blocks = re.findall(r"(?ms)^```(\w+)\n(.*?)^```", PAGE.read_text("utf-8"))
    _manifest, *steps = blocks  # the first commands copy it from the examples
    for language, block in steps:
        {"console": reader.type_block, "yaml": reader.add_to_metadata}[language](block)
    assert "tutorial" not in bed.kubectl("get", "namespaces")
