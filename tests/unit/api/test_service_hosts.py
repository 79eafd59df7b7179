"""The Service that each parser reads from a host."""

import pytest

from ingressctl.api import service_hosts


def format_service(ref):
    return ref and f"{ref.namespace}/{ref.name}"


@pytest.mark.parametrize(
    ("host", "parsed", "resolved", "local"),
    [
        ("iris", "own/iris", "own/iris", None),
        ("iris.ml", "ml/iris", "ml/iris", "ml/iris"),
        ("iris.ml.svc", "ml/iris", "ml/iris", "ml/iris"),
        ("iris.ml.svc.corp.example", "ml/iris", "ml/iris", "ml/iris"),
        ("iris.ml.svc.corp.example.", "ml/iris", "ml/iris", "ml/iris"),
        ("iris.ml.svc.cluster.local", "ml/iris", "ml/iris", None),
        ("10-0-0-1.iris.ml.svc", "iris/10-0-0-1", "ml/iris", None),
        ("iris.ml.example.com", "ml/iris", None, None),
    ],
)
def test_each_form_of_a_host(host, parsed, resolved, local):
    assert format_service(service_hosts.parse(host, "own")) == parsed
    assert format_service(service_hosts.resolve(host, "own")) == resolved
    assert format_service(service_hosts.parse_local(host, "corp.example")) == local
