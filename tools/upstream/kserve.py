"""Extract what a release of KServe declares. `ingressctl.api.kserve.upstream` reads the result."""

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

import yaml

from ingressctl.api.formats.mappings import get_mapping, list_items
from tools.upstream import field_types, go_names
from tools.upstream.checkouts import Checkout, UpstreamError

MODELED_CODE = (
    "cmd/router",
    "pkg/apis/serving",
    "pkg/constants",
    "pkg/controller/v1alpha1/inferencegraph",
    "pkg/controller/v1alpha2/llmisvc",
    "pkg/controller/v1beta1/inferenceservice",
    "pkg/credentials",
    "pkg/utils",
    "pkg/validation",
    "pkg/webhook",
)
"""The folders whose behavior ingressctl predicts or replaces."""

_CRDS = [
    f"config/crd/full/*serving.kserve.io_{plural}.yaml"
    for plural in (
        *("clusterservingruntimes", "clusterstoragecontainers", "inferencegraphs"),
        *("inferenceservices", "llminferenceserviceconfigs", "llminferenceservices"),
        "servingruntimes",
    )
]
_STRUCTS = {
    "autoscaler": "AutoscalerConfig",
    "credentials": "CredentialConfig",
    "deploy": "DeployConfig",
    "inferenceService": "InferenceServicesConfig",
    "ingress": "IngressConfig",
    "multiNode": "MultiNodeConfig",
    "opentelemetryCollector": "OtelCollectorConfig",
    "router": "RouterConfig",
    "security": "SecurityConfig",
    "service": "ServiceConfig",
    "storageInitializer": "StorageInitializerConfig",
}
"""The Go struct into which each key of inferenceservice-config is decoded."""
_CHART = "charts/kserve-resources"
_CHART_KEYS = ("deploy", "ingress")
"""The keys of the ConfigMap that decide routes."""


def extract(checkout: Checkout) -> dict[str, Any]:
    """Return the content of each data file, by its name. Raises UpstreamError."""
    lines = checkout.search_go(r'"|KServe', ("cmd", "pkg"))
    stock = _load_stock_config(checkout)
    secret_annotation = stock["credentials"]["storageSecretNameAnnotation"]
    return {
        "fields": field_types.extract(checkout.load_objects("CustomResourceDefinition", *_CRDS)),
        "settings": {
            "metadata": sorted({*go_names.list_keys(lines, "kserve.io"), secret_annotation}),
            "config": {key: [] for key in stock} | dict(_list_config_fields(checkout)),
            "defaults": {key: stock[key] for key in sorted(stock.keys() & _STRUCTS.keys())},
            "chart": dict(_list_chart_values(checkout)),
        },
        "runtimes": dict(_list_runtimes(checkout)),
        "presets": dict(_list_presets(checkout)),
    }


def _load_stock_config(checkout: Checkout) -> dict[str, Any]:
    data = yaml.safe_load(checkout.read("config/configmap/inferenceservice.yaml"))["data"]
    return {key: json.loads(text) for key, text in data.items() if key != "_example"}


def _list_config_fields(checkout: Checkout) -> Iterator[tuple[str, list[str]]]:
    definition = f"^type ({'|'.join(_STRUCTS.values())}) struct"
    paths = {path for path, _ in checkout.search_go(definition, ["pkg"])}
    source = "\n".join(map(checkout.read, sorted(paths)))
    for key, struct in _STRUCTS.items():
        if (fields := go_names.list_json_fields(source, struct)) is not None:
            yield key, fields


def _list_chart_values(checkout: Checkout) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield the value that sets each field of the ConfigMap, and its default."""
    template = checkout.read(
        f"{_CHART}/files/common/configmap-patch.yaml", f"{_CHART}/templates/configmap.yaml"
    )
    values = yaml.safe_load(checkout.read(f"{_CHART}/values.yaml"))["kserve"]
    for key in _CHART_KEYS:
        block = re.search(rf"^  {key}: \|-$(.*?)^    \}}", template, re.MULTILINE | re.DOTALL)
        if block is None:
            raise UpstreamError(f"the chart of {checkout.tag} does not write the key {key}")
        for field, path in re.findall(
            r'"(\w+)"\s*:\s*"?[^"]*?\.Values\.kserve\.([\w.]+)', block[1]
        ):
            *parents, last = path.split(".")
            default = get_mapping(values, *parents).get(last)
            yield f"{key}.{field}", {"value": path, "default": default}


def _list_runtimes(checkout: Checkout) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield the installed runtimes, with only the fields that selection and routing read."""
    listed = yaml.safe_load(checkout.read("config/runtimes/kustomization.yaml"))["resources"]
    files = (f"config/runtimes/{name}" for name in listed)
    for runtime in checkout.load_objects("ClusterServingRuntime", *files):
        spec, metadata = runtime["spec"], runtime["metadata"]
        reduced = _select(spec, "disabled", "multiModel", "protocolVersions")
        reduced |= _select(spec, "supportedModelFormats") | _reduce_pod(spec)
        if workers := spec.get("workerSpec"):
            sizes = _select(workers, "pipelineParallelSize", "tensorParallelSize")
            reduced["workerSpec"] = sizes | _reduce_pod(workers)
        annotations = _select(get_mapping(metadata, "annotations"), "serving.kserve.io/server-type")
        yield metadata["name"], {"annotations": annotations, "spec": reduced}


def _list_presets(checkout: Checkout) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield the spec of each LLMInferenceServiceConfig, with only what routing reads."""
    for preset in checkout.load_objects("LLMInferenceServiceConfig", "config/llmisvcconfig/*.yaml"):
        spec = preset["spec"]
        router = _select(get_mapping(spec, "router"), "gateway", "route")
        scheduler = get_mapping(spec, "router", "scheduler")
        if "pool" in scheduler:
            template = _reduce_pod(get_mapping(scheduler, "template"))
            router["scheduler"] = {"pool": scheduler["pool"], "template": template}
        reduced = _select(spec, "annotations", "labels") | ({"router": router} if router else {})
        yield preset["metadata"]["name"], reduced


def _reduce_pod(spec: Mapping[str, Any]) -> dict[str, Any]:
    containers = list_items(spec, "containers")
    return {"containers": list(map(_reduce_container, containers))}


def _reduce_container(container: Mapping[str, Any]) -> dict[str, Any]:
    """Keep the ports, including the one that the default readiness probe reads from `args`."""
    args = [arg for arg in container.get("args", ()) if arg.startswith("--http_port=")]
    return _select(container, "name", "ports") | ({"args": args} if args else {})


def _select(values: Mapping[str, Any], *names: str) -> dict[str, Any]:
    return {name: values[name] for name in names if name in values}
