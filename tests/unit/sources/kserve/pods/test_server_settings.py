"""The storage initializer gets the server's credentials and the configured volume."""

from pathlib import Path

import pytest
import yaml

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import Feature
from ingressctl.sources.kserve.pods import editing, names
from tests.unit.sources.kserve.pods.builders import (
    account,
    config,
    container,
    env,
    mounts,
    mutate,
    pod,
    secret,
)

TOKEN = {"env": [editing.build_secret_env("HF_TOKEN", "hub", "token")]}
IDENTITY = {
    "AWS_ROLE_ARN": "arn:role",
    "AWS_WEB_IDENTITY_TOKEN_FILE": "/var/run/aws/token",
    "AWS_REGION": "eu-west-1",
}
AWS = {
    "env": [editing.build_env(name, value) for name, value in IDENTITY.items()],
    "volumeMounts": [
        {"name": "all", "mountPath": "/var/run"},
        {"name": "aws", "mountPath": "/var/run/aws"},
    ],
}
SCRATCH = {"ephemeral": {"volumeClaimTemplate": {"spec": {"storageClassName": "fast"}}}}


@pytest.mark.parametrize(
    ("uri", "expected"), [("hf://org/model", ("hub", "token")), ("s3://models/iris", None)]
)
def test_the_token_is_copied_only_for_a_hugging_face_download(uri, expected):
    assert env(container(mutate(pod(uri, server=TOKEN)))).get("HF_TOKEN") == expected


def test_the_token_of_the_service_account_wins():
    objects = account("own"), secret("own", {"HF_TOKEN": "x"})
    result = mutate(pod("hf://org/model", server=TOKEN), *objects)
    assert env(container(result))["HF_TOKEN"] == ("own", "HF_TOKEN")


def test_an_aws_identity_is_copied_with_the_closest_mount():
    initializer = container(mutate(pod("s3://models/iris", server=AWS)))
    assert env(initializer).items() >= IDENTITY.items()
    assert mounts(initializer) == {"/mnt/models": names.MODEL_VOLUME, "/var/run/aws": "aws"}


@pytest.mark.parametrize(
    ("server", "annotations"),
    [
        ({"env": AWS["env"]}, {}),
        ({**AWS, "env": AWS["env"][1:]}, {}),
        (AWS, {"eks.amazonaws.com/skip-containers": "agent,storage-initializer"}),
    ],
)
def test_an_incomplete_or_excluded_identity_is_not_copied(server, annotations):
    result = mutate(pod("s3://models/iris", server=server, annotations=annotations))
    assert env(container(result)).keys().isdisjoint(IDENTITY)


def test_the_configured_volume_receives_the_download():
    result = mutate(pod("s3://m/1"), config(storageInitializer={"modelVolumeSource": SCRATCH}))
    assert result.pod["spec"]["volumes"] == [{"name": names.MODEL_VOLUME, **SCRATCH}]


def test_an_initializer_from_the_template_is_completed_too():
    initializer = {
        "name": names.INITIALIZER,
        "args": ["hf://org/model", "/mnt/models"],
        "volumeMounts": [{"name": "mnt-models", "mountPath": "/mnt/models"}],
    }
    volumes = [{"name": "mnt-models", "emptyDir": {}}]
    original = pod(server=TOKEN, initContainers=[initializer], volumes=volumes)
    result = mutate(original, config(storageInitializer={"modelVolumeSource": SCRATCH}))
    assert env(container(result))["HF_TOKEN"] == ("hub", "token")
    assert result.pod["spec"]["volumes"] == [{"name": "mnt-models", **SCRATCH}]


def test_a_mount_path_always_gives_a_valid_volume_name():
    assert editing.build_volume_name("/mnt/models") == "mnt-models"
    cleaned = {editing.build_volume_name(path) for path in ("/mnt/v1.0", "/mnt/v1_0")}
    assert [name[:-8] for name in cleaned] == ["mnt-v1-0-"] * 2
    assert len(editing.build_volume_name("/mnt/" + "a" * 80)) == 63


def accepts_internal_hosts(image):
    return Feature.INTERNAL_STORAGE not in releases.find(image.rpartition(":")[2]).lacking


def test_the_default_image_can_download_from_the_cluster():
    assert accepts_internal_hosts(container(mutate(pod("http://files.ml.svc/m")))["image"])
    own = config(storageInitializer={"image": "mirror/storage-initializer:1"})
    image = container(mutate(pod("http://files.ml.svc/m"), own))["image"]
    assert image == "mirror/storage-initializer:1"


@pytest.mark.parametrize("file", ["values.yaml", "files/defaults.yaml"])
def test_the_image_of_the_chart_can_download_from_the_cluster(file):
    """Raising the tag would stop every model whose host resolves to a private address."""
    chart = Path(__file__).parents[5] / "templates" / "chart"
    values = yaml.safe_load((chart / file).read_text())
    (images,) = (part["images"] for part in values.values() if "storageInitializer" in str(part))
    assert accepts_internal_hosts(images["storageInitializer"])
