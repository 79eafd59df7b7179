"""Regenerate the generated blocks in the README and docs/ (``make docs``).

    <!-- generated: NAME -->  ...  <!-- end -->

NAME is a key of TABLES, ``file PATH`` for an example, ``object KIND/NAME ARGS`` for one object of
``ingressctl render ARGS``, or ``run ARGS`` for the output of ``ingressctl ARGS`` on a terminal and
its exit code. The Mode column of the configuration reference is generated too, and so are the links
from finding codes to their reference. With arguments, only those pages are regenerated.
The table of the chart's own roles is regenerated only if Helm is installed.
"""

import contextlib
import json
import os
import pty
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ingressctl.cli import plugins, reference
from ingressctl.plan import doc_tables
from ingressctl.plan.manifests import yaml_writer
from tools.docs import (
    chart_roles,
    code_links,
    finding_reference,
    mode_column,
    release_table,
    version_table,
)

ROOT = Path(__file__).resolve().parents[2]
PAGE_PATTERNS = ("*.md", "docs/**/*.md", "examples/*.md", "benchmarks/*.md", "e2e/**/*.md")
PAGES = sorted(page for pattern in PAGE_PATTERNS for page in ROOT.glob(pattern))
CONFIGURATION = ROOT / "docs" / "reference" / "configuration.md"
BLOCK = re.compile(r"<!-- generated: (?P<name>.+?) -->\n(?P<body>.*?)<!-- end -->", re.DOTALL)
# A dumb terminal gets no progress line, whose content depends on the time.
TERMINAL_SETTINGS = {"TERM": "dumb", "NO_COLOR": "1", "COLUMNS": "100"}
LANGUAGES = {".py": "python", ".toml": "toml", ".yaml": "yaml", "Containerfile": "dockerfile"}

TABLES = {
    "always": doc_tables.format_fixed_differences,
    "annotations": doc_tables.format_annotations,
    "cli": reference.render_markdown,
    "findings": finding_reference.format_index,
    "kserve-range": release_table.format_range,
    "kserve-releases": release_table.format_features,
    "providers": lambda: doc_tables.format_providers(plugins.load_providers()),
    "rbac": lambda: doc_tables.format_roles(plugins.load_providers()),
    "switches": doc_tables.format_switches,
    "versions": version_table.format_versions,
}


def generate(name: str) -> str:
    """Return the body of one block."""
    if name.startswith("run "):
        return run_command(shlex.split(name.removeprefix("run ")))
    if name.startswith("file "):
        path = ROOT / name.removeprefix("file ")
        text = path.read_text("utf-8")
        return f"```{LANGUAGES[path.suffix or path.name]}\n{text.rstrip()}\n```\n"
    if name.startswith("object "):
        return render_object(*shlex.split(name.removeprefix("object ")))
    return TABLES[name]()


def render_object(name: str, *arguments: str) -> str:
    """Return a `render` command, and a YAML block with one of the objects that it prints."""
    command = [sys.executable, "-m", "ingressctl", "render", *arguments, "-o", "json"]
    result = subprocess.run(
        command, cwd=ROOT, env=_build_environment(), capture_output=True, timeout=60, check=True
    )
    printed = json.loads(result.stdout)
    objects = printed.get("items", [printed])
    (found,) = (obj for obj in objects if f"{obj['kind']}/{obj['metadata']['name']}" == name)
    typed = f"```sh\ningressctl render {shlex.join(arguments)}\n```\n"
    return f"{typed}\n```yaml\n{yaml_writer.dump(found)}```\n"


def _build_environment() -> dict[str, str]:
    env = {key: value for key, value in os.environ.items() if not key.startswith("INGRESSCTL_")}
    return {**env, **TERMINAL_SETTINGS, "KUBECONFIG": "/nonexistent"}


def run_command(arguments: list[str]) -> str:
    """Return a console block with what the command prints on a terminal."""
    exit_code, output = _run_on_terminal([sys.executable, "-u", "-m", "ingressctl", *arguments])
    lines = [f"$ ingressctl {shlex.join(arguments)}", output.rstrip()]
    lines += [f"$ echo $?\n{exit_code}"] if exit_code else []
    return "```console\n" + "\n".join(lines) + "\n```\n"


def _run_on_terminal(command: list[str]) -> tuple[int, str]:
    """Return a command's exit code and output. In a pipe, it would choose another format."""
    reader, terminal = pty.openpty()
    with ThreadPoolExecutor(1) as pool:
        # A terminal's buffer is small, so it is read while the command runs.
        output = pool.submit(_read_terminal, reader)
        with open(terminal, "wb") as stream:
            result = subprocess.run(
                command,
                cwd=ROOT,
                env=_build_environment(),
                stdin=subprocess.DEVNULL,
                stdout=stream,
                stderr=stream,
                timeout=60,
                check=False,
            )
    return result.returncode, output.result()


def _read_terminal(reader: int) -> str:
    """Read until the other end is closed, which Linux reports as an error."""
    output = b""
    with open(reader, "rb", buffering=0) as stream, contextlib.suppress(OSError):
        while chunk := stream.read(4096):
            output += chunk
    return output.decode("utf-8").replace("\r\n", "\n")


def regenerate(page: Path) -> None:
    """Rewrite the generated blocks of a page, and link its finding codes."""
    text = BLOCK.sub(_regenerate_block, page.read_text("utf-8"))
    page.write_text(code_links.add_links(text, page), "utf-8")


def _regenerate_block(block: re.Match[str]) -> str:
    return f"<!-- generated: {block['name']} -->\n{generate(block['name'])}<!-- end -->"


if __name__ == "__main__":
    for page in [Path(name).resolve() for name in sys.argv[1:]] or PAGES:
        regenerate(page)
    if not sys.argv[1:] and chart_roles.find_helm():
        chart_roles.update_page()
    CONFIGURATION.write_text(mode_column.fill(CONFIGURATION.read_text("utf-8")), "utf-8")
