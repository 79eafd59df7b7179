"""Parsing of inferenceservice-config."""

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ingressctl.api.kserve.config import config_checks, configmaps
from ingressctl.api.kserve.config.config_checks import ConfigNotice, InvalidKey

GATEWAY = {"ingressGateway": "knative-serving/knative-ingress-gateway"}
OWN_GATEWAY = {"kserveIngressGateway": "kserve/kserve-ingress-gateway"}


def data(**keys: Any) -> dict[str, str]:
    return {key: json.dumps(value) for key, value in keys.items()}


def faults(values: dict[str, str], *, optional: bool = False) -> list[tuple[str, str]]:
    found = config_checks.find_errors(values, gateway_optional=optional)
    return [(fault.path, fault.message) for fault in found]


def notices(values: dict[str, str], **annotations: str) -> tuple[ConfigNotice, ...]:
    return config_checks.find_notices(values, annotations=annotations)


@pytest.mark.parametrize(
    ("ingress", "text"),
    [
        ("{", "unable to parse ingress config json"),
        ("[]", "unable to parse ingress config json"),
        ('{"urlScheme": NaN}', "unable to parse ingress config json"),
        ("{}", "ingressGateway is required"),
        ({"enableGatewayApi": True, **GATEWAY}, "kserveIngressGateway is required"),
        (
            {"enableGatewayApi": True, "kserveIngressGateway": "a"},
            "kserveIngressGateway should be in the format <namespace>/<name>",
        ),
        (
            {"enableGatewayApi": True, "kserveIngressGateway": "A/B"},
            "kserveIngressGateway gateway namespace is invalid",
        ),
        (
            {"enableGatewayApi": True, "kserveIngressGateway": "a/B"},
            "kserveIngressGateway gateway name is invalid",
        ),
        ({**GATEWAY, "pathTemplate": "{{"}, "unable to parse pathTemplate"),
        (
            {**GATEWAY, "pathTemplate": "/{{ .Name }}"},
            "ingressDomain is required if pathTemplate is given",
        ),
    ],
)
def test_ingress_errors_match_kserve_messages(ingress: Any, text: str) -> None:
    value = ingress if isinstance(ingress, str) else json.dumps(ingress)
    ((path, message),) = faults({"ingress": value})
    assert path == "ingress"
    assert text in message


def test_the_gateway_is_not_asked_for_where_nothing_needs_it() -> None:
    assert faults({"ingress": "{}"}, optional=True) == []


def test_ingress_rules_run_only_if_the_key_exists() -> None:
    assert faults({}) == []
    assert configmaps.parse_ingress(None, gateway_optional=False).ingressDomain == "example.com"


def test_all_type_errors_are_reported_together() -> None:
    values = data(
        ingress={"disableIstioVirtualHost": "false", "additionalIngressDomains": "a.b"},
        inferenceService={"resource": {"cpuLimit": 1}},
        deploy={"defaultDeploymentMode": True},
        security={"autoMountServiceAccountToken": "true"},
    )
    assert {path for path, _ in faults(values)} == {
        "ingress.disableIstioVirtualHost",
        "ingress.additionalIngressDomains",
        "inferenceService.resource.cpuLimit",
        "deploy.defaultDeploymentMode",
        "security.autoMountServiceAccountToken",
    }
    for path, message in faults(values):
        assert f"unable to parse {path.partition('.')[0]} config json" in message


@pytest.mark.parametrize(
    ("deploy", "text"),
    [
        ("{}", "defaultDeploymentMode is required"),
        ('{"defaultDeploymentMode": "Raw"}', "invalid deployment mode"),
        ("no", "unable to parse deploy config json"),
    ],
)
def test_errors_of_deploy(deploy: str, text: str) -> None:
    ((path, message),) = faults({"deploy": deploy})
    assert path == "deploy"
    assert text in message


@pytest.mark.parametrize(
    ("written", "mode"),
    [
        ("Serverless", "Knative"),
        ("RawDeployment", "Standard"),
        ("Knative", "Knative"),
        ("Standard", "Standard"),
        ("ModelMesh", "ModelMesh"),
    ],
)
def test_old_mode_names_are_translated(written: str, mode: str) -> None:
    assert configmaps.parse_default_mode(json.dumps({"defaultDeploymentMode": written})) == mode


def test_invalid_service_key_is_a_notice_and_uses_the_default() -> None:
    """KServe logs the error and uses the default too."""
    for value in ("{", '{"serviceClusterIPNone": "true"}'):
        assert faults({"service": value}) == []
        assert notices({"service": value}) == (ConfigNotice("ignored", "service"),)
        assert configmaps.parse_service(value).serviceClusterIPNone is False


def test_keys_are_case_insensitive_with_a_notice() -> None:
    values = data(
        ingress={"IngressGateway": "a/b", "INGRESSDOMAIN": "x.org", "ingressDomain": "y.org"}
    )
    config = configmaps.parse_ingress(values["ingress"], gateway_optional=False)
    assert (config.ingressGateway, config.ingressDomain) == ("a/b", "y.org")
    assert notices(values) == (
        ConfigNotice("other-case", "ingress.IngressGateway", "ingressGateway"),
        ConfigNotice("overridden", "ingress.INGRESSDOMAIN", "ingressDomain"),
    )


@pytest.mark.parametrize(
    ("names", "holds"),
    [
        (("enableGatewayApi", "enableGatewayAPI"), "enableGatewayAPI"),
        (("enableGatewayAPI", "enableGatewayApi"), "enableGatewayApi"),
    ],
)
def test_last_spelling_of_a_duplicate_key_wins(names: tuple[str, ...], holds: str) -> None:
    """Go's JSON decoder does the same."""
    values = data(
        ingress={**GATEWAY, **OWN_GATEWAY, names[0]: names[0] == holds, names[1]: names[1] == holds}
    )
    config = configmaps.parse_ingress(values["ingress"], gateway_optional=True)
    assert config.enableGatewayApi
    other = next(name for name in names if name != holds)
    assert ConfigNotice("overridden", f"ingress.{other}", holds) in notices(values)


def test_unknown_key_notice_suggests_the_nearest_key() -> None:
    values = data(
        ingres={},
        mine={},
        ingress={**GATEWAY, "ingressDomian": "x.org", "later": 1},
        inferenceService={"resource": {"cpuLimits": "1"}},
    )
    del values["ingress"]
    assert notices(values) == (
        ConfigNotice("unknown", "ingres", "ingress"),
        ConfigNotice("unknown", "inferenceService.resource.cpuLimits", "cpuLimit"),
    )
    values = data(ingress={**GATEWAY, "ingressDomian": "x.org", "later": 1})
    assert notices(values) == (
        ConfigNotice("unknown", "ingress.ingressDomian", "ingressDomain"),
        ConfigNotice("unknown", "ingress.later", ""),
    )


def test_dropped_parts_of_values_get_a_notice() -> None:
    """KServe drops these parts silently."""
    domains = ["a.com", "*.foo.com", "http://bar.com", ""]
    template = "/s/{{ .Namespace }}/{{ .Name }}?x={{ .Name }}"
    ingress = {
        **GATEWAY,
        "ingressDomain": "x.org",
        "additionalIngressDomains": domains,
        "pathTemplate": template,
    }
    found = notices(data(ingress=ingress))
    assert [(notice.kind, notice.path, notice.known) for notice in found] == [
        ("dropped", "ingress.additionalIngressDomains[1]", "*.foo.com"),
        ("dropped", "ingress.additionalIngressDomains[2]", "http://bar.com"),
        ("dropped", "ingress.additionalIngressDomains[3]", ""),
        ("dropped", "ingress.pathTemplate", "?x="),
    ]
    assert all(notice.why for notice in found)
    plain = {**ingress, "additionalIngressDomains": ["a.com"]}
    plain["pathTemplate"] = '/s/{{ .Namespace }}/{{ index .Labels "a?b#c" }}'
    assert notices(data(ingress=plain)) == ()


class TestExamples:
    """A setting inside `_example` has no effect."""

    OWN = 'ingress: |-\n  {"ingressDomain": "models.example.org"}\n'
    STOCK = f"# {config_checks.STOCK_HEADING}\n# not functional\n"

    def test_edited_example_value_gets_a_notice(self) -> None:
        found = notices({"_example": self.OWN, **data(ingress=GATEWAY)})
        assert found == (ConfigNotice("example", "ingress.ingressDomain"),)
        assert notices({"_example": self.STOCK + self.OWN}) == found

    def test_stock_or_active_example_value_gets_no_notice(self) -> None:
        shipped = "ingress: |-\n  " + json.dumps(configmaps.KSERVE_DEFAULTS["ingress"])
        assert notices({"_example": shipped}) == ()
        held = data(ingress={**GATEWAY, "ingressDomain": "models.example.org"})
        assert notices({"_example": self.OWN, **held}) == ()

    def test_unrelated_keys_in_the_stock_example_are_ignored(self) -> None:
        assert notices({"_example": self.STOCK + 'agent: |-\n  {"image": "mine"}\n'}) == ()

    def test_a_shipped_text_of_knative_is_known_by_its_checksum(self) -> None:
        example = self.STOCK + '\ndomain-template: "{{.Name}}"\n'
        for checksum in config_checks.compute_checksums(example):
            annotations = {config_checks.CHECKSUM_ANNOTATION: checksum}
            assert (
                config_checks.find_example_edits({"_example": example}, annotations=annotations)
                == ()
            )
            changed = {"_example": example.replace("Name", "Namespace")}
            assert config_checks.find_example_edits(changed, annotations=annotations) == (
                ConfigNotice("example", "domain-template"),
            )

    def test_without_heading_and_checksum_it_is_the_users(self) -> None:
        example = {"_example": "domain-template: x\n"}
        assert config_checks.find_example_edits(example, annotations={}) == (
            ConfigNotice("example", "domain-template"),
        )

    @pytest.mark.parametrize("text", ["", "a: [", "- a\n", "# only a comment\n", "1: 2\n"])
    def test_malformed_example_gets_no_notice(self, text: str) -> None:
        assert notices({"_example": text}) == ()


VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.sampled_from(["", "a/b", "Standard", "{{"]),
    lambda inner: (
        st.lists(inner, max_size=2)
        | st.dictionaries(
            st.sampled_from(["ingressGateway", "INGRESSDOMAIN", "resource", "x", "cpuLimit"]), inner
        )
    ),
)


@pytest.mark.slow
@given(
    st.dictionaries(
        st.sampled_from([*config_checks.MODELS, "_example", "Ingress"]),
        VALUES.map(json.dumps) | st.sampled_from(["", "{", "a: b"]),
    )
)
def test_arbitrary_values_never_raise(values: dict[str, str]) -> None:
    for fault in config_checks.find_errors(values, gateway_optional=False):
        assert isinstance(fault, InvalidKey)
        assert fault.message
    assert all(notice.path for notice in notices(values))


def test_a_type_error_does_not_hide_an_invalid_pod_key() -> None:
    values = data(ingress={"enableGatewayApi": "yes"}, agent={"cpuLimit": "plenty"})
    assert [path for path, _ in faults(values)] == ["ingress.enableGatewayApi", "agent"]
