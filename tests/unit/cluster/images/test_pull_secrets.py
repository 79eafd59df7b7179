"""Which credentials apply to which image."""

import base64

import pytest

from ingressctl.api.formats import image_references
from ingressctl.cluster.images import pull_secrets
from tests.unit.cluster.images.registry import BASIC, LOGIN, build_pull_secret


@pytest.mark.parametrize(
    ("image", "parts"),
    [
        ("redis", ("index.docker.io", "library/redis", "latest")),
        ("docker.io/kserve/agent:v1", ("index.docker.io", "kserve/agent", "v1")),
        ("localhost/a/b/c", ("localhost", "a/b/c", "latest")),
        ("[::1]:5000/a:B_1", ("[::1]:5000", "a", "B_1")),
    ],
)
def test_references_get_dockers_defaults(image, parts):
    assert image_references.parse(image) == parts


@pytest.mark.parametrize(
    ("url", "image", "applies"),
    [
        ("https://index.docker.io/v1/", "redis", True),
        ("*.example.com", "eu.example.com/a", True),
        ("*.example.com", "a.eu.example.com/a", False),
        ("example.com", "example.com.test/a", False),
        ("example.com", "example.com:5000/a", False),
        ("example.com/ml", "example.com/ml/iris", True),
        ("example.com/ml", "example.com/mlops/iris", False),
    ],
)
def test_credentials_apply_by_host_and_path(url, image, applies):
    credentials = pull_secrets.parse_secret(build_pull_secret("pull", {url: LOGIN}))
    assert pull_secrets.select(credentials, image_references.parse(image)) == [BASIC] * applies
    assert BASIC not in repr(credentials)


@pytest.mark.parametrize(
    ("content", "count"),
    [
        (b'{"example.com": {"username": "robot", "password": "hunter2"}}', 1),
        (b'{"example.com": {"auth": 1}}', 0),
        (b"[]", 0),
        (b"\xff", 0),
    ],
)
def test_the_legacy_format_is_read_and_malformed_content_is_ignored(content, count):
    secret = {"data": {".dockercfg": base64.b64encode(content).decode()}}
    assert [item.authorization for item in pull_secrets.parse_secret(secret)] == [BASIC] * count
