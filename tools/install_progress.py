"""Run a quiet `pip install` that ends in its lock file, and print one line per package.

It runs in an empty environment, so it uses only the standard library.
"""

import re
import subprocess
import sys
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

_PACKAGE = re.compile(r"(?:Collecting|Requirement already satisfied:) (\S+==\S+)")


def summarize(log: Iterable[str], total: int) -> Iterator[str]:
    """Yield a line as pip starts on each package, and one as it starts to unpack them."""
    seen: set[str] = set()
    for line in log:
        if (found := _PACKAGE.match(line)) and found[1] not in seen:
            seen.add(found[1])
            if line.startswith("Collecting"):
                yield f"      {len(seen)}/{total} {found[1]}"
        elif line.startswith("Installing collected packages"):
            yield "      unpacking them"


def main(command: Sequence[str]) -> int:
    """Return pip's exit code. Its warnings and errors go to stderr unchanged."""
    total = len(re.findall(r"^\S+==", Path(command[-1]).read_text("utf-8"), re.MULTILINE))
    logging = (*command, "--verbose")  # cancels one -q
    with subprocess.Popen(logging, stdout=subprocess.PIPE, text=True) as pip:
        for line in summarize(pip.stdout or (), total):
            print(line, flush=True)
    return pip.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
