"""The Gateways and Secret copies of KIngresses with TLS, and their removal."""

import json

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.providers.istio.knative import secret_copies
from tests.cli.cli_runner import run
from tests.unit.providers.istio.knative import builders
from tests.unit.providers.istio.knative.builders import (
    HOST,
    LOCAL_HOST,
    PUBLIC,
    finalize,
    format_name,
    kingress,
    list_written,
    rule,
    secret,
    server,
    tls_for,
    translate,
)

SECURE = kingress(tls=tls_for())
OTHER_HOST = "other.shop.example.com"
OTHER = kingress(rule(OTHER_HOST), name="other", tls=tls_for(OTHER_HOST))


def deploy(origin, *ingresses):
    return [origin, *(obj for item in ingresses for obj in list_written(translate(item, origin)))]


def list_servers(translation):
    return [
        (item["port"]["number"], *item["hosts"], item.get("tls", {}).get("credentialName"))
        for gateway in list_written(translation, "Gateway")
        for item in gateway["spec"]["servers"]
    ]


def test_the_secret_is_copied_next_to_the_gateway():
    origin = secret()
    translation = translate(SECURE, origin)
    (copy,) = list_written(translation, "Secret")
    assert (format_name(copy), copy["data"]) == ("istio-system/iris-u1", origin["data"])
    assert "ownerReferences" not in copy["metadata"]
    assert list_servers(translation) == [(443, HOST, "iris-u1"), (80, HOST, None)]


def test_an_empty_http_option_serves_only_https():
    translation = translate(kingress(tls=tls_for(), httpOption=""), secret())
    assert list_servers(translation) == [(443, HOST, "iris-u1")]


def test_kingresses_share_the_gateway_of_a_wildcard_certificate():
    origin = secret("*.shop.example.com")
    first, second = translate(SECURE, origin), translate(OTHER, origin)
    assert first.shared == second.shared
    assert (443, "*.shop.example.com", "shop--cert-wildcard") in list_servers(first)


def test_a_tenant_cannot_serve_a_wildcard_beyond_its_hosts():
    tenants = [{"namespaces": ["shop"], "hostSuffixes": ["shop.example.com"]}]
    policy = builders.config_map(
        "inferenceservice-config", {"ingress": json.dumps({"tenants": tenants})}
    )
    policy["metadata"]["namespace"] = "kserve"
    assert list_servers(
        translate(SECURE, policy, secret("*.shop.example.com", "*.example.com"))
    ) == [
        (443, HOST, "iris-u1"),
        (80, HOST, None),
    ]
    assert (
        len(list_written(translate(SECURE, policy, secret("*.shop.example.com")), "Gateway")) == 2
    )


def test_manifests_can_be_traced_without_their_secret_or_an_installation():
    manifest = json.dumps(SECURE).encode()
    result = run("explain", f"https://{HOST}/", "-f", "-", "--against=none", stdin=manifest)
    assert result.code == 0, result.out + result.err
    assert f"at {PUBLIC} (istio)" in result.out
    assert "iris-00001" in result.out


def test_long_names_fit_their_limits():
    name = "c" * 100
    translation = translate(kingress(name="k" * 63, tls=tls_for(name=name)), secret(name=name))
    assert {len(ref_of(obj).name) for obj in translation.objects} == {63}
    (metadata,) = (obj["metadata"] for obj in list_written(translation, "Secret"))
    assert len(metadata["labels"][secret_copies.ORIGIN_NAME]) == 63
    assert metadata["annotations"] == {secret_copies.ORIGIN_NAME: name}


@pytest.mark.parametrize(("compat", "pods"), [("better", "local"), ("kserve", "ingressgateway")])
def test_cluster_local_tls_is_served_by_the_local_gateway(compat, pods):
    obj = kingress(tls=tls_for(LOCAL_HOST))
    objects = (secret(LOCAL_HOST), builders.gateway_service("knative-local-gateway", "local"))
    assert list_servers(translate(obj, *objects)) == []
    enabled = builders.config_map("config-network", {"cluster-local-domain-tls": "enabled"})
    translation = translate(obj, *objects, enabled, compat=compat)
    assert list_servers(translation) == [(8444, LOCAL_HOST, "iris-u1")]
    assert translation.objects[0]["spec"]["selector"] == {"istio": pods}


def with_data(**changes):
    origin = secret()
    return {**origin, "data": origin["data"] | {f"tls.{k}": v for k, v in changes.items()}}


@pytest.mark.parametrize(
    ("objects", "message"),
    [
        ([], "unable to get the original secret shop/cert"),
        ([with_data(crt="YQ==")], "shop/cert: tls.crt is not a valid PEM"),
        ([with_data(key=secret()["data"]["tls.key"])], "tls.key does not match"),
        ([builders.AUTHORITY.issue_secret("shop", "cert")], "has no DNS names"),
        ([secret(), {**builders.INSTALLATION[0], "spec": {}}], "ingressgateway has no selector"),
    ],
)
def test_unusable_input_is_an_error(objects, message):
    with pytest.raises(TranslationError, match=message):
        translate(SECURE, *objects)


def test_a_broken_rotation_is_not_copied():
    with pytest.raises(TranslationError):
        translate(SECURE, *deploy(secret(), SECURE), with_data(crt="YQ=="))


def test_a_broken_secret_that_is_already_in_use_does_not_freeze_the_routes():
    broken = with_data(crt="YQ==")
    (copy,) = list_written(translate(SECURE, secret()), "Secret")
    translation = translate(SECURE, broken, {**copy, "data": broken["data"]})
    assert (443, HOST, "iris-u1") in list_servers(translation)


@pytest.mark.parametrize(
    ("hosts", "compat", "expected"),
    [
        ((HOST, OTHER_HOST), "better", ["iris-u1"]),
        ((HOST, OTHER_HOST), "kserve", ["iris-u1", "other-u1"]),
        (("*.shop.example.com",), "better", []),
    ],
)
def test_deletion_keeps_the_copies_that_others_use(hosts, compat, expected):
    changes = finalize(SECURE, *deploy(secret(*hosts), SECURE, OTHER), compat=compat)
    assert [ref.name for ref in changes.obsolete] == expected


@pytest.mark.parametrize("obj", [SECURE, kingress()], ids=["secret recreated", "tls removed"])
def test_a_copy_that_is_no_longer_needed_is_deleted(obj):
    translation = translate(obj, *deploy(secret(), SECURE), secret(uid="u2"))
    assert [ref.name for ref in translation.shared.obsolete] == ["iris-u1"]


@pytest.mark.parametrize(("compat", "count"), [("better", 0), ("kserve", 1)])
def test_a_gateway_that_is_no_longer_needed_is_dropped(compat, count):
    stored = translate(kingress(httpOption="Redirected")).objects
    assert len(list_written(translate(kingress(), *stored, compat=compat), "Gateway")) == count


def test_deletion_removes_only_its_own_servers_from_configured_gateways():
    own, other = (server(443, "HTTPS", f"shop/{name}:0") for name in ("iris", "iris-2"))
    (edit,) = finalize(SECURE, builders.gateway(PUBLIC, own, other)).edits
    assert edit["spec"]["servers"] == [other]


def test_an_invalid_configuration_does_not_block_deletion():
    broken = builders.config_map("config-istio", {"external-gateways": "["})
    changes = finalize(SECURE, *deploy(secret(), SECURE), broken)
    assert [ref.name for ref in changes.obsolete] == ["iris-u1"]
