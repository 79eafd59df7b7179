"""Generate the chart's table of admitted kinds from the source registry (``make chart``)."""

from pathlib import Path

import yaml

from ingressctl.plan.admission import registration
from ingressctl.sources import registry

PATH = Path(__file__).resolve().parents[2] / "templates/chart/templates/webhook/_registry.tpl"
HEAD = """\
{{/* Generated from ingressctl/sources/registry.py by `make chart`. Do not edit. */}}
{{- define "ingressctl.webhook.registry" -}}
"""


def render() -> str:
    data = registration.to_chart_data(registry.SOURCES)
    return HEAD + yaml.safe_dump(data, sort_keys=False, default_flow_style=None) + "{{- end -}}\n"


if __name__ == "__main__":
    PATH.write_text(render(), "utf-8")
