"""The pod webhook's reads and writes. The mutation itself is tested with its source."""

import json

from tests.apiserver import builders
from tests.webhook.harness import running_webhooks

PATH = "/mutate-pods"
SOURCE_URI = "internal.serving.kserve.io/storage-initializer-sourceuri"


def build(kind, name, namespace="team-a", **fields):
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields}


def pod(account="s3"):
    containers = [{"name": "kserve-container", "image": "model"}]
    obj = build("Pod", "iris", spec={"serviceAccountName": account, "containers": containers})
    obj["metadata"]["labels"] = {"serving.kserve.io/inferenceservice": "iris"}
    obj["metadata"]["annotations"] = {SOURCE_URI: "s3://models/iris"}
    return obj


def list_variables(mutated):
    return [item["name"] for item in mutated["spec"]["initContainers"][0].get("env", ())]


async def test_credentials_are_read_for_each_pod(server, webhooks):
    assert "AWS_ACCESS_KEY_ID" not in list_variables(await webhooks.mutate(pod(), path=PATH))
    keys = {"AWS_ACCESS_KEY_ID": "aWQ=", "AWS_SECRET_ACCESS_KEY": "a2V5"}
    server.put(build("ServiceAccount", "s3", secrets=[{"name": "s3"}]))
    server.put(build("Secret", "s3", data=keys))

    mutated = await webhooks.mutate(pod(), path=PATH)

    assert "AWS_ACCESS_KEY_ID" in list_variables(mutated)
    assert "patch" not in await webhooks.review(PATH, mutated)


async def test_a_pod_is_denied_if_its_credentials_cannot_be_read(server, webhooks):
    server.forbidden.add(("get", "serviceaccounts"))
    response = await webhooks.review(PATH, pod())
    assert "cannot read ServiceAccount team-a/s3" in response["status"]["message"]


async def test_a_name_is_never_used_as_a_path(server, webhooks):
    server.closed.add("team-b")
    await webhooks.mutate(pod("../../team-b/serviceaccounts/s3"), path=PATH)
    assert not server.counts["get", "serviceaccounts"]


async def test_other_pods_are_not_changed(webhooks):
    other = pod()
    del other["metadata"]["labels"]
    assert await webhooks.mutate(other, path=PATH) == other


async def test_the_ca_bundle_is_copied_except_in_a_dry_run(server, kubeconfig):
    config = builders.config()
    config["data"]["storageInitializer"] = json.dumps({"caBundleConfigMapName": "ca"})
    server.put(config, build("ConfigMap", "ca", "kserve", data={"cabundle.crt": "PEM"}))
    async with running_webhooks(kubeconfig) as webhooks:
        await webhooks.mutate(pod(), path=PATH, dryRun=True)
        assert server.get("ConfigMap", "global-ca-bundle") is None
        await webhooks.mutate(pod(), path=PATH)
    assert server.get("ConfigMap", "global-ca-bundle")["data"] == {"cabundle.crt": "PEM"}
