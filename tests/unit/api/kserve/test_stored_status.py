"""The status that the views of services and graphs read."""

from ingressctl.api.kserve.inferenceservices import sanitize_status


def test_only_malformed_fields_are_dropped() -> None:
    status = {"deploymentMode": 1, "address": "iris.ml", "url": "http://iris.example.com"}
    assert sanitize_status(status) == {"url": "http://iris.example.com"}
