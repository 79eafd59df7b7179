"""Credentials are masked in old and new values, and what is no credential stays readable."""

import pytest

from ingressctl.api.formats.messages import masking


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("https://me:pw@host/m", "https://***@host/m"),
        ("https://token@host/m", "https://***@host/m"),
        ("s3://KEY:a/b@c@bucket/m", "s3://***@bucket/m"),
        ("https://me:p?w@host/m", "https://***"),
        ("https://host/m?sv=1&sig=a%2Fb", "https://host/m?***"),
        ("https://host/m?user=a@b&sig=c", "https://host/m?***"),
        ("https://host?user=a@b&sig=c", "https://***"),
        ('{"url":"http://me:pw@host/?k=v","n":1}', '{"url":"http://***@host/?***","n":1}'),
        ('{"password": "a b", "user": "me"}', '{"password": "***", "user": "me"}'),
        ("Server=db;Password=pw;Port=1", "Server=db;Password=***;Port=1"),
        ("vllm serve --api-key abc --port 80", "vllm serve --api-key *** --port 80"),
        ("--hf_token=abc", "--hf_token=***"),
        ("Authorization: Bearer abc", "Authorization: ***"),
    ],
)
def test_a_credential_in_a_text_is_masked(text, expected):
    assert masking.mask_text(text) == expected


@pytest.mark.parametrize(
    "text",
    [
        "s3://models/churn/7",
        "hf://org/model:main",
        "oci://registry:5000/model@sha256:abc",
        "registry.io/token:1.2",
        "registry.io/org/my-secret:v1",
        "s3://models/token=1/model",
        "^https?://(www)?$",
        "--max-tokens=5",
        '{"credentials": {"s3": {"s3AccessKeyIDName": "AWS_ACCESS_KEY_ID"}}}',
    ],
)
def test_other_text_is_kept(text):
    assert masking.mask_text(text) == text


def test_a_changed_variable_is_marked_and_an_unchanged_one_is_not():
    def container(first, second):
        values = {"A": first, "B": second, "C": "same", "STORAGE_URI": "s3://m?sig=1"}
        return {"env": [{"name": name, "value": value} for name, value in values.items()]}

    before, after = masking.mask_pair(container("x", "y"), container("y", "x"))
    assert [item["value"] for item in before["env"]] == [
        "*** (before)",
        "*** (before)",
        "***",
        "s3://m?***",
    ]
    assert after["env"][0]["value"] == "*** (after)"


def test_fields_are_masked_by_their_name():
    obj = {
        "parameters": {"secret_access_key": "x", "bucket": "b"},
        "httpHeaders": [{"name": "Authorization", "value": "x"}, {"name": "Accept", "value": "a"}],
        "args": ["--token", "x", "--port", "80"],
        "values": {"env": {"ANY": 1234}},
        "secretName": "s",
    }
    assert masking.mask_pair(None, obj)[1] == {
        "parameters": {"secret_access_key": "***", "bucket": "b"},
        "httpHeaders": [
            {"name": "Authorization", "value": "***"},
            {"name": "Accept", "value": "a"},
        ],
        "args": ["--token", "***", "--port", "80"],
        "values": {"env": {"ANY": "***"}},
        "secretName": "s",
    }


def test_the_headers_that_a_caller_forwards_are_shown():
    container = {"env": [{"name": "PROPAGATE_HEADERS", "value": "Knative-Serving-Tag"}]}
    assert masking.mask_pair({}, container) == ({}, container)
