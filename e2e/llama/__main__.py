"""Download llama.cpp and the model before the network is isolated, and print their paths."""

import sys

from e2e.bed import prerequisites
from e2e.llama import files

try:
    print(files.ensure_server(), files.ensure_model(), sep="\n")
except prerequisites.UnavailableError as error:
    sys.exit(prerequisites.report(error))
