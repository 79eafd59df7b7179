"""Pods with in-cluster credentials and several mounts, as real controllers need them."""

from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import poll, programs
from e2e.pods import objects

PARTS = (beds.CONTROLLERS,)


def run_to_completion(bed, pods, name, container, **spec):
    manifests.apply(bed, [objects.build_pod(name, container, restartPolicy="Never", **spec)])

    def has_finished():
        return bed.kubectl("get", "pod", name, "-o=jsonpath={.status.phase}") in {
            "Succeeded",
            "Failed",
        }

    poll.until(f"pod {name}", has_finished, seconds=60, interval=poll.KUBECTL_INTERVAL)
    return pods.log("default", name, "c")


def test_a_pod_reaches_the_api_server_as_its_service_account(bed, pods):
    bed.kubectl("create", "serviceaccount", "robot")
    container = {"image": programs.KUBECTL.image, "args": ["auth", "whoami"]}
    output = run_to_completion(bed, pods, "whoami", container, serviceAccountName="robot")
    assert "system:serviceaccount:default:robot" in output


def test_mounts_under_etc_keep_each_other_and_cluster_dns(bed, pods):
    names = ("one", "two")
    manifests.apply(bed, (manifests.build_config_map("default", n, {"file": n}) for n in names))
    container = {
        "image": "shell",
        "args": ["-c", "cat /etc/app/one/file /etc/app/two/file /etc/resolv.conf"],
        "volumeMounts": [{"name": name, "mountPath": f"/etc/app/{name}"} for name in names],
    }
    volumes = [{"name": name, "configMap": {"name": name}} for name in names]
    output = run_to_completion(bed, pods, "mounts", container, volumes=volumes)
    assert output.startswith("onetwosearch default.svc.cluster.local")
