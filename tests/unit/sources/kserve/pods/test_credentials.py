"""Credentials and CA bundles reach the storage initializer by reference."""

import json

import pytest

from tests.unit.sources.kserve.pods.builders import (
    account,
    config,
    container,
    env,
    mounts,
    mutate,
    obj,
    pod,
    secret,
)

HIDDEN = "do-not-print"
S3 = {"AWS_ACCESS_KEY_ID": HIDDEN, "AWS_SECRET_ACCESS_KEY": HIDDEN}


@pytest.mark.parametrize(
    ("data", "variables", "path"),
    [
        (S3, {"AWS_SECRET_ACCESS_KEY": ("s", "AWS_SECRET_ACCESS_KEY")}, None),
        (
            {"awsAccessKeyID": HIDDEN, "awsSecretAccessKey": HIDDEN},
            {"AWS_ACCESS_KEY_ID": ("s", "awsAccessKeyID")},
            None,
        ),
        (
            {"gcloud-application-credentials.json": HIDDEN},
            {"GOOGLE_APPLICATION_CREDENTIALS": "/var/secrets/gcloud-application-credentials.json"},
            "/var/secrets/",
        ),
        (
            {"AZ_CLIENT_ID": HIDDEN, "AZURE_TENANT_ID": HIDDEN},
            {"AZURE_CLIENT_ID": ("s", "AZ_CLIENT_ID"), "AZURE_TENANT_ID": ("s", "AZURE_TENANT_ID")},
            None,
        ),
        ({"https-host": "a.test", "headers": HIDDEN}, {"a.test-headers": ("s", "headers")}, None),
        ({"HDFS_NAMENODE": HIDDEN}, {}, "/var/secrets/kserve-hdfscreds"),
        ({"HF_TOKEN": HIDDEN}, {"HF_TOKEN": ("s", "HF_TOKEN")}, None),
        ({"token": HIDDEN}, {}, None),
    ],
)
def test_a_secret_is_recognized_by_its_keys(data, variables, path):
    result = mutate(pod("s3://b/m"), account("s"), secret("s", data))
    assert env(container(result)).items() >= variables.items()
    assert set(mounts(container(result))) == {"/mnt/models", path} - {None}
    assert HIDDEN not in json.dumps(result.pod)
    assert not env(container(result, "kserve-container"))


def test_s3_settings_come_from_annotations_then_data_then_configuration():
    defaults = config(credentials={"s3": {"s3Endpoint": "c", "s3Region": "c", "s3VerifySSL": "0"}})
    data = S3 | {"S3_ENDPOINT": "b", "AWS_DEFAULT_REGION": "b"}
    annotated = secret("s", data, {"serving.kserve.io/s3-endpoint": "a"})
    found = env(container(mutate(pod("s3://b/m"), defaults, account("s"), annotated)))
    assert found["AWS_ENDPOINT_URL"] == "https://a"
    assert (found["AWS_DEFAULT_REGION"], found["S3_VERIFY_SSL"]) == ("b", "0")


def test_an_account_with_too_many_secrets_is_refused_before_they_are_read():
    result = mutate(pod("s3://b/m"), account(*(f"s{number}" for number in range(101))))
    assert "lists 101 Secrets; the limit is 100" in result.refusal


def test_an_iam_role_needs_no_secret():
    annotations = {"eks.amazonaws.com/role-arn": "arn", "serving.kserve.io/s3-region": "eu"}
    result = mutate(
        pod("s3://b/m", serviceAccountName="sa"), account(name="sa", annotations=annotations)
    )
    assert env(container(result))["AWS_DEFAULT_REGION"] == "eu"


def test_an_annotated_secret_replaces_those_of_the_account():
    annotated = pod("s3://b/m", annotations={"serving.kserve.io/storageSecretName": "own"})
    result = mutate(annotated, account("missing"), secret("own", S3))
    assert env(container(result))["AWS_ACCESS_KEY_ID"] == ("own", "AWS_ACCESS_KEY_ID")


def test_a_missing_secret_refuses_the_pod():
    assert mutate(pod("s3://b/m"), account("gone")).refusal == (
        "Secret team-a/gone does not exist; create it or remove it from ServiceAccount default"
    )


def test_an_initializer_from_the_template_gets_only_missing_credentials():
    own = {"name": "storage-initializer", "env": [{"name": "HF_TOKEN", "value": "own"}]}
    objects = account("a", "b"), secret("a", S3), secret("b", {"HF_TOKEN": HIDDEN})
    found = env(container(mutate(pod(initContainers=[own]), *objects)))
    assert (found["HF_TOKEN"], found["AWS_ACCESS_KEY_ID"]) == ("own", ("a", "AWS_ACCESS_KEY_ID"))


def with_storage(key=None, **parameters):
    internal = {"storage-spec": "true", "storage-spec-param": json.dumps(parameters)}
    internal |= {"storage-spec-key": key} if key else {}
    return pod("<scheme-placeholder>://m/1", internal=internal)


@pytest.mark.parametrize(
    ("original", "entries", "uri"),
    [
        (with_storage(), {"default": '{"type": "s3", "bucket": "b"}'}, "s3://b/m/1"),
        (with_storage(type="s3"), {"default_s3": '{"bucket": "b"}'}, "s3://b/m/1"),
        (with_storage("k"), {"k": '{"type": "webhdfs"}'}, "webhdfs://m/1"),
        (with_storage(type="s3", bucket="own"), {}, "s3://own/m/1"),
    ],
)
def test_the_storage_secret_completes_the_uri(original, entries, uri):
    found = container(mutate(original, secret("storage-config", entries)))
    assert found["args"] == [uri, "/mnt/models"]
    assert ("STORAGE_CONFIG" in env(found)) == bool(entries)


@pytest.mark.parametrize(
    ("entries", "problem"),
    [
        ({}, "has no key k"),
        ({"k": HIDDEN}, "key k of Secret team-a/storage-config must be a JSON object"),
        ({"k": json.dumps({"type": HIDDEN})}, "set type to one of s3, hdfs, webhdfs"),
        ({"k": '{"type": "s3"}'}, "needs a bucket"),
    ],
)
def test_a_bad_storage_secret_is_explained_without_its_data(entries, problem):
    refusal = mutate(with_storage("k"), secret("storage-config", entries)).refusal
    assert problem in refusal
    assert HIDDEN not in refusal


CA_CONFIG = config(storageInitializer={"caBundleConfigMapName": "ca"})
CA = obj("ConfigMap", "ca", namespace="kserve", data={"cabundle.crt": "new", "other": "x"})


def ca_copy(text):
    return obj("ConfigMap", "global-ca-bundle", data={"cabundle.crt": text})


def test_the_ca_bundle_is_copied_when_missing_or_outdated():
    for stored in ([], [ca_copy("old")]):
        result = mutate(pod("s3://b/m"), CA_CONFIG, CA, *stored)
        assert [item["data"] for item in result.applies] == [{"cabundle.crt": "new"}]
    assert mounts(container(result))["/etc/ssl/custom-certs"] == "cabundle-cert"
    assert env(container(result))["CA_BUNDLE_CONFIGMAP_NAME"] == "global-ca-bundle"
    assert not mutate(pod("s3://b/m"), CA_CONFIG, CA, ca_copy("new")).applies


def test_a_ca_copy_with_another_controller_is_left_alone():
    owned = ca_copy("theirs")
    owned["metadata"]["ownerReferences"] = [{"kind": "Bundle", "name": "b", "controller": True}]
    assert not mutate(pod("s3://b/m"), CA_CONFIG, CA, owned).applies


def test_a_missing_ca_bundle_refuses_the_pod():
    assert "ConfigMap kserve/ca has no key" in mutate(pod("s3://b/m"), CA_CONFIG).refusal


def test_a_secret_can_name_its_own_ca_bundle():
    annotations = {
        "serving.kserve.io/s3-cabundle-configmap": "own",
        "serving.kserve.io/s3-cabundle": "/certs/ca.crt",
    }
    result = mutate(pod("s3://b/m"), CA_CONFIG, account("s"), secret("s", S3, annotations))
    assert {"name": "cabundle-cert", "configMap": {"name": "own"}} in result.pod["spec"]["volumes"]
    assert "/certs" in mounts(container(result))
