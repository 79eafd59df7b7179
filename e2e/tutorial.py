"""Type the commands of the tutorial and of the pages that continue it, and compare their output."""

import re
from collections.abc import Collection, Mapping
from pathlib import Path

from e2e.terminal import ROOT, Terminal

CANARY, CONTROLLER, PLANS = (
    ROOT / "docs" / "getting-started" / name
    for name in ("tutorial.md", "controller.md", "rollout-plans.md")
)
FOLDER = "tutorial"
"""Where the first page writes its files."""


class Reader:
    """Types one command at a time, and keeps the variables and the folder that the pages set."""

    def __init__(self, shell: Terminal) -> None:
        self.outputs: list[str] = []
        self._shell = shell
        self._state: list[str] = []
        checkout = shell.folder / "src" / "ingressctl"
        checkout.parent.mkdir(exist_ok=True)
        checkout.symlink_to(ROOT)

    def follow(
        self,
        page: Path,
        *,
        skipped: Collection[str] = (),
        replacements: Mapping[str, str] | None = None,
    ) -> None:
        """Run a page's blocks, except for those that contain one of the `skipped` commands.

        `replacements` adapt the page's commands and output to another cluster.
        """
        text = page.read_text("utf-8")
        for old, new in (replacements or {}).items():
            assert old in text, old
            text = text.replace(old, new)
        text = re.sub(r"(?s)<!-- generated: file .*?<!-- end -->", "", text)  # only shown
        for language, block in re.findall(r"(?ms)^```(\w+)\n(.*?)^```", text):
            if not any(f"$ {command}" in block for command in skipped):
                {"console": self.type_block, "yaml": self._add_to_metadata}[language](block)

    def type_block(self, block: str) -> None:
        """Run the commands of a console block, and compare their output and exit codes."""
        for entry in re.split(r"(?m)^\$ (?!echo \$\?)", block.replace("\\\n", ""))[1:]:
            typed, _, exit_code = entry.partition("$ echo $?\n")
            command, *shown = typed.splitlines()
            if variable := re.match(r"(\w+)=", command):
                self._assign(variable[1], command)
            elif command.startswith("cd "):
                self._state.append(command)
            else:
                self._type_command(command, shown, int(exit_code or 0))

    def _assign(self, name: str, command: str) -> None:
        """Run an assignment once, as a shell does, and keep its value for the later commands."""
        self._state.append(
            self._shell.run("\n".join([*self._state, command, f"declare -p {name}"]))
        )

    def _type_command(self, command: str, shown: list[str], exit_code: int) -> None:
        lines = [*self._state, "set +e", f"{command} 2>&1", "printf '\\n%s' $?"]
        output = self._shell.run("\n".join(lines))
        print("$", command, output, sep="\n")
        self.outputs.append(output)
        assert int(output.split()[-1]) == exit_code, command
        for line in shown:
            assert " ".join(line.removesuffix("...").split()) in " ".join(output.split()), command

    def _add_to_metadata(self, block: str) -> None:
        manifest = self._shell.folder / FOLDER / "iris.yaml"
        manifest.write_text(manifest.read_text().replace("\nspec:\n", f"\n{block}spec:\n"))
