"""The upstream projects, their known releases, and the files that hold each release's data."""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ingressctl.api.knative import releases as knative_releases
from ingressctl.api.kserve import releases
from tools.upstream import knative, kserve
from tools.upstream.checkouts import Checkout, UpstreamError

_API = Path(__file__).resolve().parents[2] / "ingressctl" / "api"

Data = Mapping[str, Any]
"""The content of each file of a release, by its name without the suffix."""


@dataclass(frozen=True)
class Project:
    """An upstream project. `tags` has the tag of each known release, the oldest first."""

    name: str
    tags: Mapping[str, str]
    tag_prefix: str
    extract: Callable[[Checkout], Data]
    modeled_code: tuple[str, ...]
    folder: Path

    def load(self, release: str) -> Data:
        """Return the committed data of a release."""
        files = sorted((self.folder / release).glob("*.json"))
        return {file.stem: json.loads(file.read_bytes()) for file in files}

    def save(self, release: str, data: Data) -> None:
        """Write the data of a release."""
        (self.folder / release).mkdir(parents=True, exist_ok=True)
        for name, content in data.items():
            (self.folder / release / f"{name}.json").write_text(_format(name, content), "utf-8")


def _format(name: str, content: Mapping[str, Any]) -> str:
    """Give each type, runtime, preset or setting one line, so that a diff shows what changed."""
    if name == "settings":
        return json.dumps(content, indent=1, sort_keys=True) + "\n"
    lines = (
        f"{json.dumps(key)}: {json.dumps(content[key], separators=(',', ':'))}"
        for key in sorted(content)
    )
    return "{\n" + ",\n".join(lines) + "\n}\n"


KSERVE = Project(
    "KServe",
    {release.name: release.tag for release in releases.RELEASES},
    "v",
    kserve.extract,
    kserve.MODELED_CODE,
    _API / "kserve" / "upstream_data",
)
KNATIVE = Project(
    "Knative Serving",
    {
        knative_releases.format_version(
            known[:2]
        ): f"knative-v{knative_releases.format_version(known)}"
        for known in knative_releases.KNOWN
    },
    "knative-v",
    knative.extract,
    knative.MODELED_CODE,
    _API / "knative" / "upstream_data",
)
_BY_MODULE = {"github.com/kserve/kserve": KSERVE, "knative.dev/serving": KNATIVE}


def identify(repository: Path) -> Project:
    """Return the project of a repository, by its Go module. Raises UpstreamError."""
    lines = Checkout(repository, "HEAD").read("go.mod").splitlines()
    for module, project in _BY_MODULE.items():
        if f"module {module}" in lines:
            return project
    raise UpstreamError(f"{repository} is a clone of neither KServe nor Knative Serving")
