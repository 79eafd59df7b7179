"""Install Knative Serving from the manifests in its Go modules, without a networking layer."""

from collections.abc import Iterator, Mapping

from e2e.addons import manifests
from e2e.addons.manifests import Object
from e2e.bed import go_modules, poll
from e2e.bed.bed import Bed
from e2e.bed.kubectl import KubectlError

NAMESPACE = "knative-serving"
REGISTRY = "dev.local"
"""Knative does not resolve the tags of images in this registry."""

Config = Mapping[str, Mapping[str, str]]

LONG_LEASES = {"config-leader-election": {"lease-duration": "300s", "renew-deadline": "240s"}}
"""A busy machine must not cost Knative's only replicas their leases."""

_TRIAL_SERVICE = f"""
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {{name: trial, namespace: default}}
spec: {{template: {{spec: {{containers: [{{image: {REGISTRY}/echo}}]}}}}}}
"""


def install_api(bed: Bed, *configs: Config) -> None:
    """Install only the CRDs and ConfigMaps. Each config adds keys to the ConfigMaps, by name."""
    objects = list(load_api())
    for obj in objects:
        if obj["kind"] == "ConfigMap":
            for config in configs:
                obj["data"] |= config.get(obj["metadata"]["name"], {})
    manifests.apply(bed, objects)


def install(bed: Bed, *configs: Config, images: Mapping[str, str] = {}) -> None:
    """Install everything and wait until the controller, webhook, autoscaler and activator run.

    `images` replaces the image names of the manifests, which only the simulated kubelet can run.
    """
    install_api(bed, *configs)
    patterns = ("200-roles/*.yaml", "200-*.yaml", "webhooks/*.yaml", "deployments/*.yaml")
    objects = list(_load_serving(*patterns))
    for obj in objects:
        if obj["kind"] == "Deployment":
            for container in obj["spec"]["template"]["spec"]["containers"]:
                container["image"] = images.get(container["image"], container["image"])
    manifests.apply(bed, (obj for obj in objects if obj["kind"] != "HorizontalPodAutoscaler"))
    manifests.wait_for_deployments(bed, NAMESPACE)
    wait_for_webhook(bed)


def wait_for_webhook(bed: Bed) -> None:
    """Wait until the API server can call the webhook for Knative's kinds."""
    poll.until(
        "the webhook for Knative's kinds",
        lambda: _is_admitting(bed),
        seconds=manifests.ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
    )


def load_api() -> Iterator[Object]:
    """Yield the namespace, CRDs and ConfigMaps."""
    yield from _load_serving("100-namespace.yaml", "300-resources/*.yaml", "configmaps/*.yaml")
    for module in (go_modules.KNATIVE_NETWORKING, go_modules.KNATIVE_CACHING):
        yield from go_modules.load_manifests(module, "config/*.yaml")


def _load_serving(*patterns: str) -> Iterator[Object]:
    paths = (f"config/core/{pattern}" for pattern in patterns)
    return go_modules.load_manifests(go_modules.KNATIVE_SERVING, *paths)


def _is_admitting(bed: Bed) -> bool:
    """Return whether the webhook has injected its CA, which it does after becoming ready."""
    try:
        bed.kubectl("create", "--dry-run=server", "-f", "-", stdin=_TRIAL_SERVICE)
    except KubectlError:
        return False
    return True
