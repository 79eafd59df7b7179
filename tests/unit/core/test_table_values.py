"""The route table's values still work with the dataclass functions, as they did when released."""

import dataclasses

from ingressctl.core.table import Request


def test_dataclass_functions_accept_a_request():
    request = dataclasses.replace(Request("GET", "a.example.com", "/"), port=443)
    assert request == Request("GET", "a.example.com", "/", port=443)
    assert dataclasses.asdict(request)["headers"] == {}
