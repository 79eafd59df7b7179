"""Run the commands of the installation guides against a test cluster, as a user would."""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import go_build, programs
from e2e.bed.bed import Bed
from e2e.node.node import Node
from ingressctl.api.formats.merge_patch import apply_merge_patch

ROOT = Path(__file__).resolve().parents[1]
INSTALLATION = tuple(
    ROOT / "docs" / page
    for page in (
        "getting-started/cluster.md",
        "install/helm.md",
        "install/upgrade.md",
        "install/from-kserve.md",
    )
)
SCALE_TO_ZERO = ROOT / "docs" / "knative" / "scale-to-zero.md"
AUTHENTICATION = ROOT / "docs" / "guides" / "authentication.md"
SIZING = ROOT / "docs" / "operations" / "sizing.md"
TIMEOUT_SECONDS = 420

# Simulated pods share the host's files, so a volume at /tmp could hide this checkout.
_POST_RENDERER = {
    "apiVersion": "v1",
    "type": "postrenderer/v1",
    "name": "move-tmp",
    "version": "1.0.0",
    "runtime": "subprocess",
    "runtimeConfig": {"platformCommand": [{"command": "move-tmp"}]},
}
HELM = 'case $1 in install|upgrade) set -- "$@" --post-renderer=move-tmp; esac\n'


def _read_section(heading: str, page: Path | None) -> list[str]:
    """Return the text below each heading of this name, by default on the installation pages."""
    text = "".join(path.read_text("utf-8") for path in ((page,) if page else INSTALLATION))
    pattern = rf"^#+ {re.escape(heading)}\n((?:```.+\n(?:.*\n)*?```\n|(?!#+ ).*\n)*)"
    return re.findall(pattern, text, flags=re.MULTILINE)


def read_block(heading: str, language: str = "console", page: Path | None = None) -> str:
    """Return a section's first code block of a language, by default from the installation pages."""
    pattern = re.compile(rf"^```{language}\n((?:.*\n)*?)```", re.MULTILINE)
    blocks = [found[1] for text in _read_section(heading, page) if (found := pattern.search(text))]
    if len(blocks) != 1:
        raise LookupError(f"{len(blocks)} sections named {heading!r} have a {language} block")
    return str(blocks[0])


def read_commands(heading: str, page: Path | None = None) -> tuple[str, str]:
    """Return the script and the documented output of a section's first console block."""
    lines = read_block(heading, page=page).replace("\\\n", "").splitlines()
    script = "\n".join(line.removeprefix("$ ") for line in lines if line.startswith("$ "))
    return script, "\n".join(line for line in lines if not line.startswith("$ "))


def read_helm_install(heading: str) -> str:
    """Return only the `helm install` of a section of the installation pages."""
    text = "".join(_read_section(heading, None)).replace("\\\n", "")
    (command,) = re.findall(r"^ *\$ (helm install .*)", text, flags=re.MULTILINE)
    return str(command)


class Terminal:
    """A shell with kubectl, helm and ingressctl, in a directory that looks like a checkout."""

    def __init__(self, bed: Bed) -> None:
        self.folder = bed.folder / "terminal"
        (self.folder / "bin").mkdir(parents=True)
        for name in ("crds", "examples", "templates"):
            (self.folder / name).symlink_to(ROOT / name)
        self._add_command("kubectl", go_build.ensure_built(programs.KUBECTL))
        self._add_command("move-tmp", "sed", r"s|/tmp\b|/var/tmp|g")  # Helm 3 runs it directly
        plugin = self.folder / ".local" / "share" / "helm" / "plugins" / "move-tmp"
        plugin.mkdir(parents=True)
        (plugin / "plugin.yaml").write_text(json.dumps(_POST_RENDERER), "utf-8")
        prelude = "" if isinstance(bed, Node) else HELM
        self._add_command("helm", go_build.ensure_built(programs.HELM), prelude=prelude)
        self._add_command("ingressctl", sys.executable, "-m", "ingressctl")
        self.environment = {
            "PATH": os.pathsep.join([str(self.folder / "bin"), os.environ["PATH"]]),
            "HOME": str(self.folder),
            "PYTHONPATH": str(ROOT),
            "KUBECONFIG": str(bed.kubeconfig),
        }

    def run(self, script: str) -> str:
        """Run a script and return its output. Fails the test if any command fails."""
        result = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", script],
            cwd=self.folder,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
        assert result.returncode == 0, f"{script}\n{result.stdout}{result.stderr}"
        return result.stdout

    def add_values(self, heading: str, page: Path) -> None:
        """Save the release's values file, and merge a section's values into it."""
        self.run(read_commands("Change a setting")[0])
        path = self.folder / "serving" / "values.yaml"
        added = yaml.safe_load(read_block(heading, "yaml", page))
        merged = apply_merge_patch(yaml.safe_load(path.read_text("utf-8")), added)
        path.write_text(yaml.safe_dump(merged), "utf-8")

    def check(self, *flags: str) -> list[dict[str, Any]]:
        """Return the findings of `ingressctl check`."""
        output = self.run(shlex.join(["ingressctl", "check", "-ojson", "--exit-zero", *flags]))
        return list(json.loads(output)["findings"])

    def _add_command(self, name: str, *argv: str | Path, prelude: str = "") -> None:
        path = self.folder / "bin" / name
        path.write_text(f'#!/bin/sh\n{prelude}exec {shlex.join(map(str, argv))} "$@"\n')
        path.chmod(0o755)
