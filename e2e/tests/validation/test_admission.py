"""The webhooks behind a real API server, with the chart's configurations and roles.

Only the tests that use `replica` have a webhook server.
"""

import json
import re
import subprocess
import sys

import pytest
import yaml

from e2e import charts, webhooks
from e2e.bed import bed as beds
from e2e.bed import go_build, helm, ports, programs
from e2e.bed.kubectl import KubectlError
from tests.apiserver import builders
from tests.oversized import combinations

MODEL_LABEL = {"serving.kserve.io/inferenceservice": "iris"}


@pytest.fixture(scope="module")
def bed(make_bed):
    return make_bed((beds.CRDS,), api=webhooks.API)


@pytest.fixture(scope="module")
def port(bed):
    charts.make_namespaces(bed)
    create(bed, builders.service("held", finalizers=["example.com/hold"]))
    port = webhooks.register(bed, webhooks.VALUES)
    bed.apply(yaml.safe_dump_all([builders.config(), builders.gateway()]))
    return port


@pytest.fixture(scope="class")
def replica(bed, port):
    started = webhooks.start_controller(bed, port)
    yield started
    started.stop()
    bed.processes.remove(started)


def service(name, **predictor):
    obj = builders.service(name)
    return {**obj, "spec": {"predictor": {"sklearn": {"storageUri": "s3://m/iris"}, **predictor}}}


def pod(**metadata):
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"generateName": "pod-", "namespace": "team-a", **metadata},
        "spec": {"containers": [{"name": "kserve-container", "image": "model"}]},
    }


def create(bed, obj, *flags):
    return json.loads(bed.kubectl("create", "-o=json", "-f", "-", *flags, stdin=json.dumps(obj)))


@pytest.mark.usefixtures("replica")
class TestWhileServing:
    @pytest.mark.parametrize("flags", [(), ("--server-side",)], ids=["client", "server"])
    def test_an_applied_file_can_be_applied_again_and_previews_no_change(
        self, bed, flags, tmp_path
    ):
        file, name = tmp_path / "service.yaml", f"applied-{len(flags)}"
        file.write_text(yaml.safe_dump(service(name)))
        apply = ("apply", "-f", str(file), "-o=json", *flags)
        first, second = (json.loads(bed.kubectl(*apply)) for _ in range(2))
        assert list(first["spec"]["predictor"]) == ["model"]
        assert second["metadata"]["generation"] == first["metadata"]["generation"]

        command = ["preview", f"--kubeconfig={bed.kubeconfig}", "-f", str(file), "-o", "summary"]
        preview = subprocess.run(
            [sys.executable, "-m", "ingressctl", *command],
            capture_output=True,
            text=True,
            check=False,
        )
        assert "0 to change" in preview.stdout, preview.stdout + preview.stderr

        file.write_text(yaml.safe_dump(service(name, sklearn={"storageUri": "s3://m/v2"})))
        changed = json.loads(bed.kubectl(*apply))
        assert changed["spec"]["predictor"]["model"]["storageUri"] == "s3://m/v2"

    def test_each_kind_is_validated(self, bed):
        graph = {
            "apiVersion": "serving.kserve.io/v1alpha1",
            "kind": "InferenceGraph",
            "metadata": {"name": "rootless", "namespace": "team-a"},
            "spec": {"nodes": {"other": {"routerType": "Sequence", "steps": []}}},
        }
        formats = [{"name": "sklearn", "autoSelect": True, "priority": n} for n in (1, 2)]
        runtime = {
            **graph,
            "kind": "ServingRuntime",
            "spec": {"supportedModelFormats": formats, "containers": [{"name": "a", "image": "b"}]},
        }
        cluster_runtime = {**runtime, "kind": "ClusterServingRuntime", "metadata": {"name": "all"}}
        for obj in (service("invalid", timeout=-1), graph, runtime, cluster_runtime):
            with pytest.raises(KubectlError, match=r"denied the request: \[IC1302\]"):
                create(bed, obj)
        with pytest.raises(KubectlError, match=r"denied the request: \[IC1102\]"):
            bed.apply(json.dumps(builders.config(domainTemplate="{{ .Name")))

    @pytest.mark.parametrize(
        "name", ["doubling variable", "10,000 loops", "2,000 steps", "long header patterns"]
    )
    def test_an_expensive_object_is_denied_by_field(self, bed, name):
        field, build = combinations.REFUSED[name]
        with pytest.raises(KubectlError, match=rf"denied the request: .*{re.escape(field)}"):
            create(bed, build()[0])

    def test_a_model_pod_gets_its_download_with_the_accounts_credentials(self, bed):
        account = {"apiVersion": "v1", "kind": "ServiceAccount", "secrets": [{"name": "s3"}]}
        keys = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "do-not-log"}
        secret = {"apiVersion": "v1", "kind": "Secret", "stringData": keys}
        for obj in (account, secret):
            create(bed, {**obj, "metadata": {"name": "s3", "namespace": "team-a"}})
        uri = {"internal.serving.kserve.io/storage-initializer-sourceuri": "s3://m/iris"}
        model = pod(labels=MODEL_LABEL, annotations=uri)
        model["spec"]["serviceAccountName"] = "s3"

        (initializer,) = create(bed, model)["spec"]["initContainers"]

        assert initializer["args"] == ["s3://m/iris", "/mnt/models"]
        assert keys.keys() <= {item["name"] for item in initializer["env"]}
        assert "do-not-log" not in json.dumps(initializer)
        assert "initContainers" not in create(bed, pod(annotations=uri))["spec"]


@pytest.mark.usefixtures("port")
class TestWhileDown:
    def test_only_plans_and_model_pods_are_refused(self, bed):
        planned = service("refused")
        planned["metadata"]["annotations"] = {"ingressctl.dev/rollout": "steps: [{weight: 100}]"}
        assert create(bed, service("admitted"), "--dry-run=server")
        for obj in (planned, pod(labels=MODEL_LABEL)):
            with pytest.raises(KubectlError, match="failed calling webhook"):
                create(bed, obj)
        assert create(bed, pod())

    def test_a_service_can_be_deleted_and_its_finalizer_removed(self, bed):
        target = ("inferenceservice/held", "-n", "team-a")
        bed.kubectl("delete", *target, "--wait=false")
        bed.kubectl("patch", *target, "--type=merge", '--patch={"metadata": {"finalizers": null}}')
        assert not bed.kubectl("get", *target, "--ignore-not-found")


def test_helm_installs_without_a_replica_and_upgrades_keep_the_ca_bundle(make_bed):
    bed = make_bed((beds.CRDS,))
    charts.make_namespaces(bed)

    def release(**webhook):
        values = {"configuration": {"create": True}, "runtimes": {"create": True}}
        values |= {**webhooks.VALUES, "webhook": {"enabled": True, **webhook}}
        command = ["upgrade", "--install", helm.RELEASE, str(helm.CHART), "-n", charts.NAMESPACE]
        subprocess.run(
            [
                go_build.ensure_built(programs.HELM),
                *command,
                f"--kubeconfig={bed.kubeconfig}",
                "-f-",
            ],
            input=json.dumps(values),
            text=True,
            check=True,
        )

    release(timeoutSeconds=1)
    assert bed.kubectl("get", "clusterservingruntimes", "-o=name")
    replica = webhooks.start_controller(bed, ports.allocate(1)[0])
    replica.stop()  # so that it cannot restore the bundle
    bed.processes.remove(replica)

    release(timeoutSeconds=2)

    found = json.loads(bed.kubectl("get", ",".join(webhooks.CONFIGURATIONS), "-o=json"))
    entries = [entry for obj in found["items"] for entry in obj["webhooks"]]
    assert {entry["timeoutSeconds"] for entry in entries} == {2}
    assert all(entry["clientConfig"].get("caBundle") for entry in entries)
