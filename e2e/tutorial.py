"""Type the tutorial's commands, and compare their output with the page."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from e2e.terminal import ROOT, Terminal

PAGE = ROOT / "docs" / "getting-started" / "tutorial.md"


class Reader:
    """Types one command at a time, and keeps the shell variables that the page sets."""

    def __init__(self, shell: Terminal, replacements: Mapping[str, str] | None = None) -> None:
        """`replacements` adapt the page's commands and output to another cluster."""
        self._shell = shell
        self._page = PAGE.read_text("utf-8")
        for old, new in (replacements or {}).items():
            assert old in self._page, old
            self._page = self._page.replace(old, new)
        self._variables: list[str] = []

    def follow(self, *, skipped: Collection[str] = ()) -> None:
        """Run the page's blocks, except for those that contain one of the `skipped` commands."""
        blocks = re.findall(r"(?ms)^```(\w+)\n(.*?)^```", self._page)
        _manifest, *steps = blocks  # the first commands copy it from the examples
        for language, block in steps:
            if not any(f"$ {command}" in block for command in skipped):
                {"console": self._type_block, "yaml": self._add_to_metadata}[language](block)

    def _type_block(self, block: str) -> None:
        for entry in re.split(r"(?m)^\$ (?!echo \$\?)", block.replace("\\\n", ""))[1:]:
            typed, _, exit_code = entry.partition("$ echo $?\n")
            command, *shown = typed.splitlines()
            if re.match(r"\w+=", command):
                self._variables.append(command)
            else:
                self._type_command(command, shown, int(exit_code or 0))

    def _type_command(self, command: str, shown: list[str], exit_code: int) -> None:
        lines = [*self._variables, "set +e", f"{command} 2>&1", "printf '\\n%s' $?"]
        output = self._shell.run("\n".join(lines))
        print("$", command, output, sep="\n")
        assert int(output.split()[-1]) == exit_code, command
        for line in shown:
            assert " ".join(line.removesuffix("...").split()) in " ".join(output.split()), command

    def _add_to_metadata(self, block: str) -> None:
        manifest = self._shell.folder / "iris.yaml"
        manifest.write_text(manifest.read_text().replace("\nspec:\n", f"\n{block}spec:\n"))
