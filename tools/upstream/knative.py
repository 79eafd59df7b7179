"""Extract what a release of Knative Serving declares."""

import re
from typing import Any

import yaml

from tools.upstream import field_types, go_names
from tools.upstream.checkouts import Checkout

MODELED_CODE = (
    "pkg/activator",
    "pkg/apis",
    "pkg/autoscaler",
    "pkg/deployment",
    "pkg/reconciler",
    "vendor/knative.dev/networking/pkg",
)
"""The folders whose behavior ingressctl predicts or replaces."""


def extract(checkout: Checkout) -> dict[str, Any]:
    """Return the content of each data file, by its name. Raises UpstreamError."""
    crds = checkout.load_objects("CustomResourceDefinition", "config/core/300-resources/*.yaml")
    lines = checkout.search_go(r'"|GroupName', ("pkg", "vendor/knative.dev/networking/pkg"))
    config = {
        obj["metadata"]["name"]: _list_config_keys(obj["data"])
        for obj in checkout.load_objects("ConfigMap", "config/core/configmaps/*.yaml")
    }
    return {
        "fields": field_types.extract(crds),
        "settings": {
            "metadata": go_names.list_keys(lines, "knative.dev"),
            "config": config,
        },
    }


def _list_config_keys(data: dict[str, str]) -> list[str]:
    """Return a ConfigMap's keys. Most are only in its example, and a few in its comments."""
    example = data["_example"]
    commented = re.findall(r'^# ([a-z]+(?:-[a-z]+)+): "', example, re.MULTILINE)
    keys = {*data, *commented, *(yaml.load(example, yaml.CBaseLoader) or ())}
    return sorted(keys - {"_example"})
