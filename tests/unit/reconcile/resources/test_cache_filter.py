"""An invalid configuration does not replace the last valid one."""

import json

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core.settings import Settings
from ingressctl.reconcile.resources import cache_filter


def config(ingress: str) -> Raw:
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"namespace": "kserve", "name": "inferenceservice-config"},
        "data": {"ingress": ingress},
    }


def ingress(template: str) -> str:
    return json.dumps({"ingressGateway": "a/b", "domainTemplate": template})


GOOD = config(ingress("{{ .Name }}.{{ .IngressDomain }}"))


@pytest.mark.parametrize("text", ["{", ingress("{{ .Name"), ingress("{{ if }}")])
def test_the_last_good_one_stays(text: str) -> None:
    taken = cache_filter.filter_object(config(text), GOOD, Settings())
    assert taken.obj == GOOD
    assert [finding.code for finding in taken.refused]


def test_invalid_configuration_is_kept_if_there_is_no_valid_one() -> None:
    """Each service can then report the error."""
    bad = config(ingress("{{ .Name"))
    taken = cache_filter.filter_object(bad, None, Settings())
    assert taken.obj == bad
    assert taken.refused


def test_valid_configuration_replaces_the_previous_one() -> None:
    other = config(ingress("{{ .Namespace }}.{{ .IngressDomain }}"))
    assert cache_filter.filter_object(other, GOOD, Settings()) == cache_filter.FilterResult(other)
