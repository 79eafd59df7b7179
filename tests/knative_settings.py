"""Seeded versions of config-domain, config-network, config-istio and config-defaults."""

import random
import re
from dataclasses import dataclass

import yaml

from tests.builders import inference_service

NAMESPACE = "lab"
DOMAINS = ("example.com", "staff.example.org")
TEMPLATES = ("{{.Name}}.{{.Namespace}}.{{.Domain}}", "{{.Name}}-{{.Namespace}}.{{.Domain}}")
TAG_TEMPLATES = ("{{.Tag}}-{{.Name}}", "{{.Name}}-{{.Tag}}")
GATEWAY_SERVICE = "istio-ingressgateway.istio-system.svc.cluster.local"


@dataclass(frozen=True)
class Case:
    """The data of the ConfigMaps by name, and the fields of one service."""

    data: dict
    labels: dict
    timeout: int | None

    @property
    def config_maps(self):
        return [build_config_map(name, data) for name, data in self.data.items()]

    def build_service(self, name="web", image="dev.local/echo"):
        spec = {"containers": [{"image": image}]}
        if self.timeout:
            spec["timeoutSeconds"] = self.timeout
        traffic = [{"latestRevision": True, "percent": 100, "tag": "latest"}]
        return {
            "apiVersion": "serving.knative.dev/v1",
            "kind": "Service",
            "metadata": {"name": name, "namespace": NAMESPACE, "labels": self.labels},
            "spec": {"template": {"spec": spec}, "traffic": traffic},
        }

    def build_model(self, labels=None):
        annotations = {
            "serving.kserve.io/deploymentMode": "Knative",
            "serving.kserve.io/enable-tag-routing": "true",
        }
        predictor = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://m/oak"}}
        if self.timeout:
            predictor["timeout"] = self.timeout
        metadata = {"name": "oak", "namespace": NAMESPACE, "annotations": annotations}
        return inference_service({"predictor": predictor}, **metadata, labels=labels or self.labels)

    def list_candidate_hosts(self, names=("web", "oak-predictor")):
        """Return the public hosts under either domain, of which at most one answers."""
        network = self.data["config-network"]
        hosts = []
        for name in names:
            tagged = _render(network["tag-template"], Name=name, Tag="latest")
            hosts += (
                _render(network["domain-template"], Name=one, Namespace=NAMESPACE, Domain=domain)
                for one, domain in ((name, DOMAINS[0]), (tagged, DOMAINS[1]), (name, DOMAINS[1]))
            )
            hosts.append(f"{tagged}.{NAMESPACE}.svc.cluster.local")
        return hosts


def generate(seed, ingress_class):
    chance = random.Random(seed)
    gateways = [
        {"name": name, "namespace": "knative-serving", "service": GATEWAY_SERVICE}
        for name in ("knative-ingress-gateway", "staff")
    ]
    gateways[1]["labelSelector"] = {"matchLabels": {"audience": "staff"}}
    default_timeout = chance.choice([45, 120, 300])
    data = {
        "config-domain": {DOMAINS[0]: "", DOMAINS[1]: "selector: {zone: staff}"},
        "config-network": {
            "ingress-class": f"{ingress_class}.ingress.networking.knative.dev",
            "domain-template": chance.choice(TEMPLATES),
            "tag-template": chance.choice(TAG_TEMPLATES),
            "http-protocol": chance.choice(["Enabled", "Enabled", "Redirected"]),
        },
        "config-istio": {"external-gateways": yaml.safe_dump(gateways)},
        "config-defaults": {
            "revision-timeout-seconds": str(default_timeout),
            "revision-response-start-timeout-seconds": str(chance.choice([30, default_timeout])),
        },
    }
    labels = {"zone": chance.choice(["open", "staff"]), "audience": chance.choice(["all", "staff"])}
    if chance.random() < 0.2:
        labels["networking.knative.dev/visibility"] = "cluster-local"
    return Case(data, labels, chance.choice([None, None, 20, 500]))


def build_config_map(name, data):
    metadata = {"name": name, "namespace": "knative-serving"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def summarize(trace):
    """Return the gateways, backends, statuses and timeouts in the text that explain prints."""
    pattern = r"^ *(at \S+|[\d.]+ % +\S+|a slow request .*|\d{3}\b.*|location .*|response .*)"
    return re.findall(pattern, trace, re.MULTILINE)


def _render(template, **values):
    return re.sub(r"\{\{\.(\w+)\}\}", lambda field: values[field[1]], template)
