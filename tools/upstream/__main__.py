"""The commands of ``make upstream`` and ``make drift``."""

import argparse
import sys
from pathlib import Path

from tools.upstream import drift, projects
from tools.upstream.checkouts import Checkout, UpstreamError
from tools.upstream.projects import Project


def _generate(project: Project, repository: Path, tag: str) -> int:
    selected = {name: known for name, known in project.tags.items() if tag in ("", known)}
    if not selected:
        raise UpstreamError(
            f"{tag} is not the tag of a known release of {project.name}; add its row first, "
            "as CONTRIBUTING.md describes"
        )
    for name, known in selected.items():
        project.save(name, project.extract(Checkout(repository, known)))
        print(f"wrote {project.name} {name} from {known}")
    return 0


def _report_drift(project: Project, repository: Path, tag: str) -> int:
    checkout = Checkout(repository, tag or drift.find_newest_tag(project, repository))
    lines = drift.describe(project, checkout)
    verdict = "differs from" if lines else "has nothing new beyond"
    print(
        f"{project.name} {checkout.tag} {verdict} {list(project.tags.values())[-1]}",
        *lines,
        sep="\n",
    )
    return 1 if lines else 0


def main(args: list[str]) -> int:
    """Return 0 on success, 1 if there is drift, and 2 on an error."""
    commands = {"generate": _generate, "drift": _report_drift}
    parser = argparse.ArgumentParser(prog="python -m tools.upstream")
    parser.add_argument("command", choices=commands)
    parser.add_argument("repository", type=Path, help="a clone of KServe or Knative Serving")
    parser.add_argument("tag", nargs="?", default="", help="default: all known tags, or the newest")
    parsed = parser.parse_args(args)
    try:
        project = projects.identify(parsed.repository)
        return commands[parsed.command](project, parsed.repository, parsed.tag)
    except UpstreamError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
