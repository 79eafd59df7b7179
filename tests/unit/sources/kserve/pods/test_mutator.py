"""The pod mutator, apart from credentials and what the recorded cases cover."""

import json

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.sources.kserve.pods import mutator
from tests.builders import inference_service
from tests.unit.sources.kserve.pods.builders import (
    account,
    config,
    container,
    env,
    mounts,
    mutate,
    pod,
    secret,
    storage_container,
)

LONE_SURROGATE = r'{"bucket": "\ud800"}'
QUEUE_PROXY = {"name": "queue-proxy", "env": [{"name": "USER_PORT", "value": "8080"}]}


def flags(result):
    args = [arg for arg in container(result, "agent")["args"] if not arg.startswith("--enable")]
    return dict(zip(args[::2], args[1::2], strict=True))


def test_other_pods_are_untouched():
    other = pod("s3://b/m")
    other["metadata"]["labels"] = {"app": "web"}
    assert mutate(other).pod is other


def test_a_claim_needs_no_lookups():
    result = mutator.mutate(
        pod("pvc://c"), snapshot=Snapshot.of([]), settings=Settings(), fetched={}
    )
    assert not result.needs
    assert mounts(container(result, "kserve-container")) == {"/mnt/models": "kserve-pvc-source"}


def test_a_partial_key_keeps_the_other_defaults():
    own = config(storageInitializer={"image": "init:2", "memoryLimit": "4096Mi", "cpuLimit": ""})
    found = container(mutate(pod("https://a.test/m.joblib"), own))
    assert (found["image"], found["resources"]["limits"]) == (
        "init:2",
        {"cpu": "1", "memory": "4Gi"},
    )


@pytest.mark.parametrize(
    ("original", "objects", "problem"),
    [
        (pod("s3://b"), [config(storageInitializer={"cpuLimit": "lots"})], "cpuLimit"),
        (pod("pvc://"), [], "does not name a claim"),
        (
            pod("s3://b", internal={"storage-spec": "true", "storage-spec-param": LONE_SURROGATE}),
            [],
            "storage.parameters must be a JSON object",
        ),
        (pod("oci://a'; rm -r /"), [], "does not name an image"),
        (pod("s3://b", server={"name": "main"}), [], "no container is named kserve-container"),
        (
            pod("s3://b", server={"volumeMounts": [{"name": "v", "mountPath": "/mnt/models"}]}),
            [],
            "already mounts volume v at /mnt/models",
        ),
        (pod("s3://b", internal={"storage-container-name": "x"}), [], '"x" not found'),
    ],
)
def test_refusals(original, objects, problem):
    assert problem in mutate(original, *objects).refusal


def test_a_storage_container_is_merged_over_the_initializer():
    own = {
        "name": "download",
        "image": "dl:1",
        "env": [{"name": "HF_XET_HIGH_PERFORMANCE", "value": "0"}],
        "resources": {"limits": {"memory": "3Gi"}},
    }
    disabled = {**storage_container("a", "my://", {"image": "off"}), "disabled": True}
    found = container(mutate(pod("my://m"), disabled, storage_container("b", "my://", own)))
    assert (found["image"], found["args"]) == ("dl:1", ["my://m", "/mnt/models"])
    assert found["resources"]["limits"] == {"cpu": "1", "memory": "3Gi"}
    assert env(found)["HF_XET_HIGH_PERFORMANCE"] == "0"


def test_confidential_models_are_decrypted_by_the_initializer():
    internal = {"confidential-enabled": "true", "confidential-resource-id": "kbs:///a/b/c"}
    found = env(container(mutate(pod("s3://b/m", internal=internal))))
    assert (found["CONFIDENTIAL_ENABLED"], found["CONFIDENTIAL_RESOURCE_ID"]) == (
        "true",
        "kbs:///a/b/c",
    )


@pytest.mark.parametrize(("compat", "kept"), [("kserve", {}), ("better", {"runAsNonRoot": True})])
def test_modelcar(compat, kept):
    hardened = {"securityContext": {"runAsNonRoot": True}}
    result = mutate(
        pod("oci://r/m:1", internal={"batcher": "true"}, server=hardened), compat=compat
    )
    spec, server = result.pod["spec"], container(result, "kserve-container")
    assert [item["name"] for item in spec["containers"]] == [
        "kserve-container",
        "agent",
        "modelcar",
    ]
    assert container(result, "modelcar-init")["image"] == "r/m:1"
    assert spec["shareProcessNamespace"]
    assert mounts(server) == mounts(container(result, "modelcar")) != {}
    assert server["securityContext"] == {**kept, "runAsUser": 1010}


def test_a_complete_key_without_modelcar_downloads_images_as_in_kserve():
    amounts = dict.fromkeys(("cpuRequest", "cpuLimit", "memoryRequest", "memoryLimit"), "1")
    result = mutate(pod("oci://r/m:1"), config(storageInitializer=amounts))
    assert container(result)["args"][0] == "oci://r/m:1"


def test_fetch_authenticates_with_the_pull_secret():
    found = container(mutate(pod("oci+fetch://r/m:1", imagePullSecrets=[{"name": "pull"}])))
    assert env(found) == {"KSERVE_OCI_DOCKER_CONFIG": "/mnt/oci-fetch-auth/config.json"}
    assert set(mounts(found)) == {"/mnt/oci-fetch-auth", "/mnt/models"}


CNI = {
    "sidecar.istio.io/interceptionMode": "REDIRECT",
    "sidecar.istio.io/status": json.dumps({"containers": ["istio-proxy"]}),
}


@pytest.mark.parametrize(
    ("annotations", "spec", "uid"),
    [
        (CNI, {}, 1337),
        (CNI, {"initContainers": [{"name": "istio-init"}]}, None),
        (CNI | {"sidecar.istio.io/status": "["}, {}, None),
        ({"serving.kserve.io/storage-initializer-uid": "7"}, {}, 7),
    ],
)
def test_the_initializer_bypasses_istio_cni(annotations, spec, uid):
    original = pod("s3://b/m", annotations=annotations, sidecars=[{"name": "istio-proxy"}], **spec)
    assert container(mutate(original)).get("securityContext", {}).get("runAsUser") == uid


def test_the_agent_sits_between_queue_proxy_and_the_server():
    result = mutate(pod(internal={"logger": "true"}, sidecars=[QUEUE_PROXY]))
    assert env(container(result, "queue-proxy"))["USER_PORT"] == "9081"
    assert env(container(result, "agent"))["USER_PORT"] == flags(result)["--component-port"]


def test_the_logger_knows_the_generated_pod_name():
    result = mutate(pod(internal={"logger": "true"}))
    assert flags(result)["--source-uri"] == "$(POD_NAME)"
    assert env(container(result, "agent"))["POD_NAME"] == {
        "fieldRef": {"fieldPath": "metadata.name"}
    }


def with_logger(logger, **spec):
    return inference_service(
        {"predictor": {"logger": logger}, **spec}, name="iris", namespace="team-a"
    )


def test_logger_storage_of_the_wrong_type_refuses_the_pod():
    result = mutate(pod(internal={"logger": "true"}), with_logger({"storage": "s3://logs"}))
    assert "logger.storage of InferenceService team-a/iris must be an object" in result.refusal


def test_a_component_label_that_names_another_field_is_ignored():
    original = pod(internal={"logger": "true"})
    original["metadata"]["labels"]["component"] = "canary"
    result = mutate(original, with_logger({}, canary=[{"trafficPercent": 10}]))
    assert flags(result)["--component"] == "canary"


def test_the_logger_writes_to_an_object_store():
    service = with_logger({"storage": {"path": "/logs", "parameters": {"format": "json"}}})
    objects = account("s", name="logger-sa"), secret("s", {"AWS_SECRET_ACCESS_KEY": "x"})
    tls = config(logger={"caBundle": "ca"})
    result = mutate(pod(internal={"logger": "true"}), service, tls, *objects)
    assert (flags(result)["--log-store-path"], flags(result)["--log-store-format"]) == (
        "/logs",
        "json",
    )
    assert "AWS_SECRET_ACCESS_KEY" in env(container(result, "agent"))
    assert "/etc/tls/logger" in mounts(container(result, "agent"))


def test_the_batcher_takes_missing_limits_from_the_configuration():
    original = pod(internal={"batcher": "true", "batcher-max-latency": "7"})
    found = flags(mutate(original, config(batcher={"maxBatchSize": "8", "maxLatency": "9"})))
    assert (found["--max-batchsize"], found["--max-latency"]) == ("8", "7")


def test_a_missing_model_list_does_not_block_the_pod():
    result = mutate(pod(internal={"agent": "true", "configVolumeName": "list"}))
    assert result.pod["spec"]["volumes"][1]["configMap"] == {"name": "list", "optional": True}


@pytest.mark.parametrize(("sidecars", "port"), [([], "8082"), ([QUEUE_PROXY], "9088")])
def test_prometheus_scrapes_a_port_that_exists(sidecars, port):
    enabled = {"enableMetricAggregation": "true", "enablePrometheusScraping": "true"}
    original = pod(annotations={"prometheus.kserve.io/port": "8082"}, sidecars=sidecars)
    result = mutate(original, config(metricsAggregator=enabled))
    assert result.pod["metadata"]["annotations"]["prometheus.io/port"] == port
    if sidecars:
        variables = env(container(result, "queue-proxy"))
        assert variables["KSERVE_CONTAINER_PROMETHEUS_METRICS_PORT"] == "8082"
