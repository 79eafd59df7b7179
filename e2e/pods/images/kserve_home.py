"""A virtual environment with KServe's packages and scikit-learn, created on first use.

It is separate because kserve needs an older Python and protobuf than this project. It is kept in
the e2e cache directory, under a digest of its requirements.
"""

from pathlib import Path

from e2e.bed import conda, venvs

# Version 37 of the Kubernetes client checks its arguments, and refuses what KServeClient passes.
REQUIREMENTS = ("kserve==0.21.0", "kserve-storage==0.21.0", "kubernetes<37", "scikit-learn>=1.5,<2")
_PYTHON = conda.Package("python", "3.11")
"""Debian's version, because the test node's images copy the environment's packages."""


def ensure_python() -> Path:
    """Return the environment's interpreter, creating it if needed. Raises UnavailableError."""
    return venvs.ensure_python("kserve", REQUIREMENTS, base=conda.ensure_program(_PYTHON))
