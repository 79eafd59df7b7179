"""Read the Helm chart's files."""

from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
CHART = ROOT / "templates" / "chart"
SITUATIONS = CHART / "values"


def values() -> dict[str, Any]:
    """Return the chart's default values."""
    read: dict[str, Any] = yaml.safe_load((CHART / "values.yaml").read_text("utf-8"))
    return read
