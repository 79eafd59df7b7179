"""Entry points: `build` the node's images, and open a `shell` beside it."""

import argparse
import sys

from e2e.bed import prerequisites, shell
from e2e.node import bucket
from e2e.node.images import catalog
from e2e.node.node import Node


def main() -> int:
    """Run the requested command and return its exit code."""
    parser = argparse.ArgumentParser(prog="python -m e2e.node")
    parser.add_argument("command", choices=("build", "shell"))
    parser.add_argument("--cluster-domain", default="cluster.local")
    args = parser.parse_args()
    try:
        catalog.ensure_all()
        if args.command == "shell":
            with Node.boot(cluster_domain=args.cluster_domain) as node, bucket.serve():
                hint = f"The chart's image.repository is {catalog.REPOSITORY}."
                return shell.run_shell(node, hint)
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
    return 0


if __name__ == "__main__":
    sys.exit(main())
