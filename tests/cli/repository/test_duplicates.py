"""A duplicate is reported if it is related to a model, and by `preview` if it is new or changed."""

import pytest

from tests.cli.cli_runner import run
from tests.cli.repository.files import commit, ksvc, write
from tests.kingress.builders import build

FILES = ("-f", ".", "-R")
GATEWAY = ("networking.istio.io/v1", "Gateway")


def build_route(backend):
    spec = {"hosts": ["shop.test"], "http": [{"route": [{"destination": {"host": backend}}]}]}
    return build("networking.istio.io/v1", "VirtualService", "shop", "lab", spec=spec)


@pytest.mark.parametrize(
    ("copies", "is_reported"),
    [
        ([build_route("shop")] * 2, False),
        ([build_route("oak"), build_route("shop")], True),
        ([build_route("shop"), build_route("oak")], True),
        ([build(*GATEWAY, "shop", "shop", spec={})] * 2, False),
        ([build(*GATEWAY, "knative-ingress-gateway", "knative-serving", spec={})] * 2, True),
        ([build("networking.k8s.io/v1", "IngressClass", "shop", "", spec={})] * 2, False),
        ([build("networking.k8s.io/v1", "IngressClass", "istio", "", spec={})] * 2, True),
    ],
)
def test_only_an_object_that_is_related_to_a_model_is_reported(repository, copies, is_reported):
    write({"oak.yaml": ksvc(namespace="lab"), "a.yaml": copies[0], "b.yaml": copies[1]})
    assert ("IC1502" in run("check", *FILES, "--against", "none").out) == is_reported


LABELED = ksvc(namespace="lab")
LABELED["metadata"]["labels"] = {"team": "trees"}


@pytest.mark.parametrize(
    ("change", "flags", "is_reported"),
    [
        ({"elm.yaml": ksvc("elm", "lab")}, (), False),
        ({"elm.yaml": ksvc("elm", "lab")}, ("--show-all",), True),
        ({"c.yaml": ksvc(namespace="lab")}, (), True),
        ({"a.yaml": LABELED}, (), True),
        ({"b.yaml": LABELED}, (), True),
    ],
)
def test_preview_reports_only_a_new_or_changed_duplicate(repository, change, flags, is_reported):
    write({"a.yaml": ksvc(namespace="lab"), "b.yaml": ksvc(namespace="lab")})
    commit()
    write(change)
    done = run("preview", *FILES, "--against", "git:HEAD", *flags)
    assert ("IC1502" in done.err) == is_reported, done.err
