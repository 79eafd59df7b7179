"""Extract what a release of Knative Serving declares."""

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
    # Knative ships empty ConfigMaps, whose example has every key.
    examples = {
        obj["metadata"]["name"]: yaml.load(obj["data"]["_example"], yaml.CBaseLoader) or {}
        for obj in checkout.load_objects("ConfigMap", "config/core/configmaps/*.yaml")
    }
    return {
        "fields": field_types.extract(crds),
        "settings": {
            "metadata": go_names.list_keys(lines, "knative.dev"),
            "config": {name: sorted(example) for name, example in examples.items()},
        },
    }
