"""Read the Helm chart's files, and generate its RBAC table (``make chart``)."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import yaml

from ingressctl.cli import plugins
from ingressctl.plan import rbac

ROOT = Path(__file__).resolve().parents[3]
CHART = ROOT / "templates" / "chart"
SITUATIONS = CHART / "values"
RIGHTS = CHART / "rights.yaml"
HEAD = """\
# RBAC rules, generated from ingressctl/plan/rbac.py by `make chart`. Do not edit.
# templates/rbac renders a role or a block of rules only if the features in `when` are enabled.
"""


def render_rbac_table() -> str:
    """Return the expected content of the chart's generated RBAC table."""
    roles = rbac.list_roles(plugins.load_providers().values())
    return HEAD + yaml.safe_dump(
        rbac.to_chart_data(roles), sort_keys=False, default_flow_style=None, width=100
    )


def values() -> dict[str, Any]:
    """Return the chart's default values."""
    read: dict[str, Any] = yaml.safe_load((CHART / "values.yaml").read_text("utf-8"))
    return read


if __name__ == "__main__":
    RIGHTS.write_text(render_rbac_table(), "utf-8")
