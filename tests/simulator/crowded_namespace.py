"""A namespace of services with canaries, tags and graphs, and the changes around them."""

import contextlib
import json
from collections import Counter
from unittest import mock

from tests.builders import inference_service
from tests.kingress.builders import build
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES

NAMESPACE = "team-a"
_FIRST = "x0000"
_MODE = {"serving.kserve.io/deploymentMode": "Standard"}


def build_service(name, model="v1", **more):
    def build_predictor(version):
        spec = {"modelFormat": {"name": "plain"}, "storageUri": f"pvc://models/{version}"}
        return {"model": {**spec, "env": [{"name": "VERSION", "value": version}]}}

    canary = {"trafficPercent": 20, "predictor": {**build_predictor("v2"), "name": "next"}}
    meta = {"annotations": {**_MODE, "serving.kserve.io/enable-tag-routing": "true"}}
    spec = {"predictor": build_predictor(model), "canary": [canary], **more}
    return inference_service(spec, name=name, namespace="team-a", **meta)


def build_graph(suffix=_FIRST, **more):
    steps = [{"serviceName": f"{name}{suffix}"} for name in "ab"]
    spec = {"nodes": {"root": {"routerType": "Sequence", "steps": steps}}, **more}
    meta = {"annotations": _MODE}
    return build("serving.kserve.io/v1alpha1", "InferenceGraph", f"g{suffix}", meta=meta, spec=spec)


def build_namespace(name=NAMESPACE, **meta):
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, **meta}}


def build_network_policy(labels, name="policy", namespace=NAMESPACE, **spec):
    spec = {"podSelector": {"matchLabels": labels}, **spec}
    return build("networking.k8s.io/v1", "NetworkPolicy", name, namespace, spec=spec)


def build_istio_policy(kind, labels, namespace=NAMESPACE, **spec):
    spec = {"selector": {"matchLabels": labels}, **spec}
    return build("security.istio.io/v1", kind, "policy", namespace, spec=spec)


def build_plain_service(name, namespace, selector, **spec):
    spec = {"ports": [{"name": "http", "port": 80}], "selector": selector, **spec}
    return build("v1", "Service", name, namespace, spec=spec)


def build_runtime(name, model_format, **entry):
    spec = {
        "supportedModelFormats": [{"name": model_format, "autoSelect": True, **entry}],
        "containers": [{"name": "kserve-container", "image": name}],
    }
    return build("serving.kserve.io/v1alpha1", "ServingRuntime", name, spec=spec)


def build_gateway(installation, name, **status):
    stored = (obj for obj in installation.build_objects() if obj["kind"] == "Gateway")
    return {**next(obj for obj in stored if obj["metadata"]["name"] == name), "status": status}


def list_manifests(pairs, first_model):
    """Return what a repository would have for the cluster of `start`."""
    installation = installations.GATEWAY_API
    manifests = [
        obj for obj in installation.build_objects() if obj["kind"] in ("Gateway", "Service")
    ]
    manifests += (*installation.build_domain_config(), *PREREQUISITES)
    for index in range(pairs):
        suffix, model = f"x{index:04}", "v1" if index else first_model
        manifests += (build_service(f"a{suffix}", model), build_service(f"b{suffix}"))
        manifests.append(build_graph(suffix))
    return json.loads(json.dumps(manifests))  # without shared parts, which YAML would alias


def list_unrelated_changes(installation):
    """Return manifests on which the result of no service depends."""
    other, address = {"app": "database"}, [{"type": "IPAddress", "value": "10.9.9.9"}]
    listeners = [{"name": "http", "attachedRoutes": 7, "supportedKinds": [], "conditions": []}]
    return {
        "network_policy": build_network_policy(other),
        "authorization_policy": build_istio_policy("AuthorizationPolicy", other, rules=[]),
        "peer_authentication": build_istio_policy(
            "PeerAuthentication", other, mtls={"mode": "STRICT"}
        ),
        "namespace_label": build_namespace(labels={"cost-center": "7"}),
        "local_gateway": build_gateway(installation, "local", addresses=address),
        "public_gateway": build_gateway(installation, "public", listeners=listeners),
        "service": build_plain_service("database", "gateways", other),
        "runtime": build_runtime("other", "other"),
    }


def list_edits():
    """Return manifests that concern only the first graph and its two services."""
    own = {"serving.kserve.io/inferenceservice": f"b{_FIRST}"}
    return {
        "model": build_service(f"a{_FIRST}", "v3"),
        "graph": build_graph(timeout=30),
        "own_policy": build_network_policy(own, "own"),
    }


@contextlib.contextmanager
def start(installation, pairs, seed=1):
    """Yield a settled cluster with pairs of services, each behind a graph.

    Only the first pair is deployed. Copying its objects takes far less time than more rollouts.
    """
    with Cluster(installation, seed) as cluster:
        cluster.apply(*PREREQUISITES, build_namespace(), build_namespace("gateways"))
        cluster.apply(build_service(f"a{_FIRST}"), build_service(f"b{_FIRST}"), build_graph())
        cluster.settle()
        stored = list(cluster.api.objects.values())
    objects = [obj for obj in stored if _FIRST not in obj["metadata"]["name"]]
    text = json.dumps([obj for obj in stored if _FIRST in obj["metadata"]["name"]])
    for index in range(pairs):
        objects += json.loads(text.replace(_FIRST, f"x{index:04}").replace('"uid-', f'"u{index}-'))
    cluster = Cluster(installation, seed, objects=())
    with mock.patch.multiple(cluster.api, watchers=[], _collect_if_orphaned=lambda *_: None):
        cluster.api.load(objects)
        cluster.gateway.load_stored()
    with cluster:
        cluster.settle()
        yield cluster


def count_reconciles(cluster, manifest):
    """Apply a manifest, and count the reconciles of each object until the cluster settles."""
    counts = Counter()
    with mock.patch.object(cluster, "record_reconcile", lambda ref, _: counts.update([ref])):
        cluster.apply(manifest)
        cluster.settle()
    return counts


INSTALLATIONS = (installations.GATEWAY_API, installations.ISTIO, installations.ENVOY_GATEWAY)
