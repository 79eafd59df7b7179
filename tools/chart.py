"""Generate the chart's RBAC and webhook tables from the code (``make chart``)."""

from pathlib import Path

import yaml

from ingressctl.cli import plugins
from ingressctl.cli.inputs import cluster_reader
from ingressctl.core.source import permissions
from ingressctl.reconcile.admission import registration
from ingressctl.reconcile.resources import rbac
from ingressctl.sources import registry

CHART = Path(__file__).resolve().parents[1] / "templates" / "chart"
RBAC_TABLE = CHART / "rights.yaml"
RBAC_HEADER = """\
# RBAC rules, generated from ingressctl/reconcile/resources/rbac.py by `make chart`. Do not edit.
# templates/rbac renders a role or a block of rules only if the features in `when` are enabled.
"""
WEBHOOK_TABLE = CHART / "templates" / "webhook" / "_registry.tpl"
WEBHOOK_HEADER = """\
{{/* Generated from ingressctl/sources/registry.py by `make chart`. Do not edit. */}}
{{- define "ingressctl.webhook.registry" -}}
"""


def render_rbac_table() -> str:
    """Return the roles, with the features that need each rule."""
    data = rbac.to_chart_data(rbac.list_roles(plugins.load_providers().values()))
    data["reader"] = {
        "namespaced": _build_reader_rules(is_namespaced=True),
        "clusterScoped": _build_reader_rules(is_namespaced=False),
    }
    return RBAC_HEADER + yaml.safe_dump(data, sort_keys=False, default_flow_style=None, width=100)


def _build_reader_rules(*, is_namespaced: bool) -> list[dict[str, list[str]]]:
    """Return the rules for what the CLI lists and watches, with one rule for each API group."""
    plurals: dict[str, list[str]] = {}
    for resource in cluster_reader.list_readable_resources():
        if resource.namespaced == is_namespaced:
            plurals.setdefault(resource.group, []).append(resource.plural)
    return [
        {"apiGroups": [group], "resources": sorted(set(names)), "verbs": list(permissions.READ)}
        for group, names in sorted(plurals.items())
    ]


def render_webhook_table() -> str:
    """Return the template that lists the admitted kinds."""
    data = registration.to_chart_data(registry.SOURCES)
    table = yaml.safe_dump(data, sort_keys=False, default_flow_style=None)
    return WEBHOOK_HEADER + table + "{{- end -}}\n"


if __name__ == "__main__":
    RBAC_TABLE.write_text(render_rbac_table(), "utf-8")
    WEBHOOK_TABLE.write_text(render_webhook_table(), "utf-8")
