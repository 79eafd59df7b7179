"""An alias always answers, leads to the gateway only while that passes its probe, and
disturbs no model.
"""

import copy
import json
from dataclasses import replace

import pytest

from ingressctl.api.annotations.keys import SPLIT_IN_CLUSTER
from ingressctl.api.refs import ref_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core import waits
from ingressctl.core.route_format import parse_service
from ingressctl.core.status import conditions
from tests import tiers
from tests.access import builders
from tests.apiserver import backups
from tests.apiserver.store import key_of
from tests.kingress.builders import build
from tests.predictions import releases
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.in_cluster_callers import (
    ALIAS,
    ALIAS_HOST,
    BEHIND_TRANSFORMER,
    CANARY,
    PLAIN,
    ask,
    deploy,
    get_generation,
    measure,
    read_bypass,
    read_status,
    require_answers,
    start,
)
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import MAPPING, PREREQUISITES, SERVICE

HOST = PLAIN.format_host("m")
SPLIT, STABLE = {"v1": 80, "v2": 20}, {"v1": 100}
POLICY = build(
    *("networking.k8s.io/v1", "NetworkPolicy", "own", SERVICE.namespace),
    spec={"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]},
)

GATEWAYS = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "gateways"}}}
ADMITTING_POLICY = {
    **POLICY,
    "spec": {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}, GATEWAYS]}]},
}
ENDS_CONNECTIONS = "ingressctl.dev/ends-connections"
WITH_KEYS = replace(PLAIN, has_keys=True, **CANARY)

every_gateway = pytest.mark.parametrize("gateway", tiers.sample(["gateway_api", "istio", "envoy"]))


def build_service(desired=BEHIND_TRANSFORMER, *, is_named=False, setting="", **changes):
    manifest = replace(desired, **CANARY | changes).build()[SERVICE]
    if is_named:
        container = manifest["spec"]["transformer"]["containers"][0]
        container["args"] = [f"--predictor_host={ALIAS_HOST}"]
    if setting:
        manifest["metadata"]["annotations"][SPLIT_IN_CLUSTER] = setting
    return manifest


def apply(cluster, *manifests, seconds=30):
    cluster.apply(*manifests)
    cluster.run(seconds)
    cluster.settle()


def deny(cluster, status):
    cluster.network.denials[cluster.installation.listeners[1].service] = status


def read_ready(cluster):
    return conditions.get_status(read_status(cluster), "Ready")


def has_route(cluster):
    return ALIAS_HOST in cluster.network.list_loaded_hosts()


def limit_services(cluster, spare):
    def count():
        return sum(ref[:3] == ALIAS[:3] for ref in cluster.api.objects)

    def intercept(write):
        is_new = write.ref[:3] == ALIAS[:3] and write.ref not in cluster.api.objects
        if is_new and count() >= limit:
            raise ApiStatusError(403, "exceeded quota: services", reason="Forbidden")

    limit = count() + spare
    cluster.api.intercept = intercept


def restore(cluster):
    """Delete the namespace's objects, and create them again without owners and statuses."""
    cluster.crash()
    skipped = ("Event", "Pod", "EndpointSlice", "ReplicaSet")
    found = (
        obj
        for ref, obj in cluster.api.objects.items()
        if ref.namespace == SERVICE.namespace and ref.kind not in skipped
    )
    saved = sorted(copy.deepcopy(list(found)), key=backups.rank)
    managers = {key_of(obj): cluster.api.get_managers(key_of(obj)) for obj in saved}
    for obj in saved:
        cluster.api.remove(ref_of(obj))
    cluster.run(120)
    for obj in saved:
        old = obj["metadata"]
        metadata = {key: old[key] for key in old.keys() & {"name", "namespace", "annotations"}}
        metadata["labels"] = {**old.get("labels", {}), **backups.LABELS}
        body = {key: value for key, value in obj.items() if key != "status"}
        cluster.api.put({**body, "metadata": metadata}, manager="velero-server")
        cluster.api.set_managers(key_of(obj), managers[key_of(obj)])
    cluster.start()
    apply(cluster, seconds=400)


@every_gateway
@pytest.mark.parametrize("is_named", [False, True], ids=["managed", "named"])
def test_no_caller_moves_to_a_gateway_that_denies_it(gateway, is_named):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        deny(cluster, 401)
        require_answers(cluster, HOST)
        apply(cluster, build_service(is_named=is_named))
        assert (measure(cluster, HOST), read_ready(cluster)) == (STABLE, "True")
        assert "status 401 through the cluster-local gateway" in read_bypass(cluster)["message"]
        assert read_status(cluster)["canaryStatuses"][0]["trafficPercent"] == 0
        assert is_named or get_generation(cluster, "m-transformer") == 1
        cluster.network.denials.clear()
        apply(cluster, seconds=90)
        assert (measure(cluster, HOST), read_bypass(cluster)) == (SPLIT, {})


@every_gateway
@pytest.mark.parametrize("is_named", [False, True], ids=["managed", "named"])
def test_a_gateway_that_fails_later_is_left_and_reported(gateway, is_named, tmp_path):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service(is_named=is_named))
        deny(cluster, 401)
        cluster.run(15)
        assert (measure(cluster, HOST), read_ready(cluster)) == (STABLE, "False")
        cluster.crash()
        cluster.start()
        apply(cluster, seconds=waits.DNS_SECONDS + 10)
        assert (measure(cluster, HOST), read_ready(cluster)) == (STABLE, "True")
        assert "status 401" in " ".join(ask(cluster, tmp_path, "check").out.split())
        cluster.network.denials.clear()
        apply(cluster, seconds=90)
        assert measure(cluster, HOST) == SPLIT


@pytest.mark.parametrize("is_beside", [False, True], ids=["alone", "beside"])
def test_a_new_alias_never_leads_to_the_predictor_where_a_connection_would_stay(is_beside):
    with KServeCluster("istio", 1) if is_beside else Cluster(installations.ISTIO, 1) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        targets = set()
        cluster.api.watchers.append(
            lambda ref, obj, _: ref == ALIAS and targets.add(obj["spec"]["externalName"])
        )
        apply(cluster, build_service(is_named=True))
        assert [parse_service(host, "") for host in targets] == [
            cluster.installation.listeners[1].service
        ]


def test_a_managed_transformer_stays_on_the_alias_and_reconnects_once_no_cache_misleads_it():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service())
        apply(cluster, POLICY, seconds=90)
        (pod, *_) = cluster.pods.list_all("t1")
        assert pod.program.calls == (f"m-incluster.{SERVICE.namespace}",)
        generation = get_generation(cluster, "m-transformer")
        cluster.api.remove(ref_of(POLICY))
        cluster.run(waits.DNS_SECONDS - 1)
        assert (measure(cluster, ALIAS_HOST), measure(cluster, HOST)) == (SPLIT, STABLE)
        assert read_bypass(cluster)["reason"] == "CallersMoving"
        assert get_generation(cluster, "m-transformer") == generation
        apply(cluster)
        assert (measure(cluster, HOST), read_bypass(cluster)) == (SPLIT, {})


def test_a_new_service_is_not_ready_while_its_transformer_is_denied():
    with Cluster(installations.ISTIO, 1) as cluster:
        deny(cluster, 401)
        cluster.apply(*PREREQUISITES, build_service())
        for _ in range(200):
            cluster.run(0.5)
            is_ready = "status" in cluster.api.objects[SERVICE] and read_ready(cluster) == "True"
            assert not is_ready or measure(cluster, HOST) == STABLE
        assert is_ready


def test_a_canary_that_is_down_is_not_taken_for_a_failing_gateway():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service(percent=100))
        target = cluster.api.objects[ALIAS]["spec"]["externalName"]
        cluster.network.unreachable.add("m-blue-predictor")
        cluster.run(60)
        assert cluster.api.objects[ALIAS]["spec"]["externalName"] == target


def test_nor_is_a_stable_predictor_that_is_down():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service(percent=1))
        target = cluster.api.objects[ALIAS]["spec"]["externalName"]
        cluster.pods.break_version("v1")
        for _ in range(30):
            cluster.run(2)
            assert cluster.api.objects[ALIAS]["spec"]["externalName"] == target


def test_where_the_controller_cannot_send_the_probe_the_annotation_decides():
    with Cluster(installations.ISTIO, 1) as cluster:
        cluster.network.is_controller_isolated = True
        start(cluster, BEHIND_TRANSFORMER)
        require_answers(cluster, HOST)
        apply(cluster, build_service(), seconds=90)
        assert (measure(cluster, HOST), has_route(cluster)) == (STABLE, False)
        assert "the controller cannot test the alias" in read_bypass(cluster)["message"]
        apply(cluster, build_service(setting="true"), seconds=90)
        assert (measure(cluster, HOST), read_bypass(cluster)) == (SPLIT, {})


def test_an_alias_that_serves_stays_when_the_controller_loses_its_access():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service())
        cluster.crash()
        cluster.network.is_controller_isolated = True
        cluster.start()
        apply(cluster)
        assert (measure(cluster, HOST), read_ready(cluster)) == (SPLIT, "True")


@pytest.mark.parametrize(("status", "is_used"), [(403, True), (401, False)])
def test_consent_overrides_only_a_denial_that_may_be_meant_for_the_controller(status, is_used):
    with Cluster(installations.ISTIO, 1) as cluster:
        start(cluster, PLAIN)
        deny(cluster, status)
        apply(cluster, build_service(PLAIN, setting="gateway"))
        assert (ALIAS_HOST in read_status(cluster)["address"]["url"]) == is_used


@every_gateway
def test_a_model_gets_probes_only_until_its_alias_first_passes(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service(percent=100))
        assert cluster.network.probed in (["v1", "v1"], ["v2", "v2"])  # routed, and direct
        cluster.network.probed.clear()
        for disturb in (lambda: deny(cluster, 503), cluster.network.denials.clear):
            disturb()
            cluster.run(30)
            cluster.crash()
            cluster.start()
            cluster.run(90)
            assert measure(cluster, ALIAS_HOST) == {"v2": 100}
        apply(cluster, build_service(canary=None), seconds=300)
        assert cluster.network.probed == []


def test_the_gates_of_a_rollout_count_no_probe():
    manifest = build_service(percent=0)
    manifest["metadata"]["annotations"]["ingressctl.dev/rollout"] = json.dumps(
        {"steps": [{"weight": 20, "pause": "1h"}]}
    )
    with Cluster(installations.ISTIO, 1) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        cluster.pods.start_seconds["v2"] = 30
        apply(cluster, manifest, seconds=20)
        assert cluster.network.probed == ["v1", "v1"]
        cluster.run(300)
        assert (measure(cluster, HOST), cluster.network.probed) == (SPLIT, ["v1", "v1"])


def test_a_model_that_fails_every_request_does_not_move_the_alias():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service())
        alias = cluster.api.objects[ALIAS]
        cluster.network.unreachable.update(("m-predictor", "m-blue-predictor"))
        cluster.run(300)
        assert cluster.api.objects[ALIAS] == alias


def test_a_first_canary_that_stops_the_only_pod_gets_the_transformers_calls():
    manifest = build_service(percent=0)
    manifest["metadata"]["annotations"]["ingressctl.dev/rollout"] = json.dumps(
        {"steps": [{"weight": 100}], "maxSurge": 0}
    )
    before = {**manifest, "spec": {**manifest["spec"], "canary": []}}
    for component in (manifest["spec"]["predictor"], manifest["spec"]["canary"][0]["predictor"]):
        component["minReplicas"] = 1
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, before)
        cluster.pods.start_seconds["v2"] = 60
        apply(cluster, manifest, seconds=200)
        assert (measure(cluster, HOST), cluster.pods.list_all("v1")) == ({"v2": 100}, [])


@pytest.mark.parametrize("is_beside", [False, True], ids=["alone", "beside"])
def test_the_fallback_of_headless_services_maps_port_80(is_beside):
    with KServeCluster("istio", 1) if is_beside else Cluster(installations.ISTIO, 1) as cluster:
        config = cluster.installation.build_domain_config()[0]
        config["data"]["service"] = json.dumps({"serviceClusterIPNone": True})
        apply(cluster, config, *PREREQUISITES, POLICY, build_service(is_named=True))
        for percent, shares in ((20, STABLE), (100, {"v2": 100})):
            apply(cluster, build_service(is_named=True, percent=percent), seconds=90)
            target = parse_service(cluster.api.objects[ALIAS]["spec"]["externalName"], "")
            spec = cluster.api.objects[target]["spec"]
            assert spec.get("clusterIP") != "None"
            assert [(port["port"], port["targetPort"]) for port in spec["ports"]] == [(80, 8080)]
            assert (measure(cluster, HOST), read_ready(cluster)) == (shares, "True")
        if not is_beside:
            restore(cluster)
            assert (measure(cluster, HOST), read_ready(cluster)) == ({"v2": 100}, "True")


@pytest.mark.parametrize("is_private", [False, True], ids=["public", "private"])
def test_a_policy_that_admits_the_gateway_rules_out_only_a_private_models_alias(is_private):
    with Cluster(installations.ISTIO, 1) as cluster:
        cluster.apply(ADMITTING_POLICY)
        start(cluster, replace(PLAIN, is_private=is_private, **CANARY))
        assert has_route(cluster) != is_private
        assert measure(cluster) == (STABLE if is_private else SPLIT)


def build_security_policy(route, feature):
    spec = {"targetRefs": [{"kind": "HTTPRoute", "name": route}], feature: {}}
    kind = ("gateway.envoyproxy.io/v1alpha1", "SecurityPolicy")
    return build(*kind, "login", SERVICE.namespace, spec=spec)


ISTIO_LOGIN = build(
    *("security.istio.io/v1", "AuthorizationPolicy", "login", "gateways"),
    spec={
        "targetRefs": [{"kind": "Gateway", "name": "public"}],
        "rules": [{"from": [{"source": {"requestPrincipals": ["*"]}}]}],
    },
)


def build_token_policy(presence, gateway="public"):
    spec = {
        "targetRefs": [{"kind": "Gateway", "name": gateway}],
        "jwtRules": [{"issuer": "https://id.example.com", "presence": presence}],
    }
    return build("security.istio.io/v1", "RequestAuthentication", "sso", "gateways", spec=spec)


@pytest.mark.parametrize(
    ("policy", "is_login"),
    [
        (build_security_policy("m", "jwt"), True),
        (build_security_policy("m", "cors"), False),
        (build_security_policy("other", "jwt"), False),
        (ISTIO_LOGIN, True),
        (build_token_policy("REQUIRED"), True),
        (build_token_policy("OPTIONAL"), False),
        (build_token_policy("REQUIRED", "staff"), False),
    ],
    ids=["jwt", "cors", "other service", "istio", "token", "optional token", "other gateway"],
)
def test_no_alias_leads_around_a_login_at_the_public_gateway(policy, is_login):
    with Cluster(installations.BY_NAME["gateway_api"], 1) as cluster:
        cluster.apply(ADMITTING_POLICY, policy)
        start(cluster, replace(PLAIN, **CANARY))
        assert has_route(cluster) != is_login


def test_a_token_that_is_required_later_closes_the_way_around_it():
    with Cluster(installations.BY_NAME["gateway_api"], 1) as cluster:
        cluster.apply(ADMITTING_POLICY)
        start(cluster, replace(PLAIN, **CANARY))
        assert has_route(cluster)
        apply(cluster, build_token_policy("REQUIRED"), seconds=waits.HANDOVER_SECONDS)
        assert not has_route(cluster)


def limit_connection_age(cluster):
    cluster.network.ends_connections = True
    for ref, gateway in list(cluster.api.objects.items()):
        if ref.kind == "Gateway":
            metadata = {**gateway["metadata"], "annotations": {ENDS_CONNECTIONS: "true"}}
            cluster.api.put({**gateway, "metadata": metadata})


@pytest.mark.parametrize("gateway", ["gateway_api", "envoy"])
def test_a_later_policy_closes_a_private_models_route_after_its_connections_have_ended(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        if gateway != "envoy":
            limit_connection_age(cluster)
        cluster.network.dns_seconds = 30
        apply(cluster, *PREREQUISITES, build_service(replace(PLAIN, is_private=True)))
        channel = cluster.network.connect(ALIAS_HOST)
        cluster.apply(ADMITTING_POLICY)
        for _ in range(int(waits.DNS_SECONDS) + 10):
            cluster.run(1)
            assert {answer.status for answer in cluster.network.send_on(channel)} == {200}
        assert (measure(cluster, ALIAS_HOST), has_route(cluster)) == (STABLE, False)


@pytest.mark.parametrize("gateway", tiers.sample(["gateway_api", "istio"]))
def test_a_gateway_that_ends_no_connection_keeps_that_route_and_says_so(gateway):
    private = replace(PLAIN, is_private=True)
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service(private))
        channel = cluster.network.connect(ALIAS_HOST)
        apply(cluster, ADMITTING_POLICY, seconds=2 * waits.HANDOVER_SECONDS)
        assert measure(cluster, ALIAS_HOST) == STABLE
        assert {answer.status for answer in cluster.network.send_on(channel)} == {200}
        assert "keeps the route" in read_bypass(cluster)["message"]
        apply(cluster, build_service(private, setting="false"), seconds=90)
        assert (measure(cluster, ALIAS_HOST), has_route(cluster)) == (STABLE, False)


@every_gateway
@pytest.mark.parametrize("is_beside", [False, True], ids=["alone", "beside"])
def test_a_way_around_a_login_closes_once_the_known_callers_have_left(gateway, is_beside):
    with (
        KServeCluster(gateway, 1)
        if is_beside
        else Cluster(installations.BY_NAME[gateway], 1) as cluster
    ):
        apply(cluster, *PREREQUISITES, build_service(is_named=True, has_keys=True))
        assert measure(cluster, HOST) == SPLIT
        require_answers(cluster, HOST)
        cluster.apply(ADMITTING_POLICY)
        cluster.run(waits.DNS_SECONDS - 10)
        assert (measure(cluster, ALIAS_HOST), has_route(cluster)) == (STABLE, True)
        cluster.run(30)
        assert (measure(cluster, HOST), has_route(cluster)) == (STABLE, False)
        assert (read_ready(cluster), read_bypass(cluster)["reason"]) == ("True", "NoCallerIsSplit")
        cluster.api.remove(ref_of(POLICY))
        apply(cluster, seconds=90)
        assert measure(cluster, HOST) == SPLIT


def build_egress_policy(cluster, *other_peers):
    home = cluster.installation.listeners[1].service.namespace
    peer = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": home}}}
    spec = {"podSelector": {}, "egress": [{"to": [peer, *other_peers]}]}
    return build("networking.k8s.io/v1", "NetworkPolicy", "out", "tenant", spec=spec)


@every_gateway
def test_a_new_alias_gives_another_tenant_no_way_around_its_egress_policy(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        cluster.apply(build_egress_policy(cluster))
        start(cluster, replace(PLAIN, is_private=True, **CANARY))
        assert not has_route(cluster)
        assert "may bypass NetworkPolicy tenant/out" in read_bypass(cluster)["message"]
        apply(cluster, build_egress_policy(cluster, {"namespaceSelector": {}}), seconds=90)
        assert measure(cluster, ALIAS_HOST) == SPLIT
        apply(cluster, build_egress_policy(cluster), seconds=90)
        assert measure(cluster, ALIAS_HOST) == SPLIT, "a tenant has ended another one's split"


def test_another_tenants_egress_policy_does_not_keep_an_open_model_from_its_alias():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, build_egress_policy(cluster), build_service())
        assert measure(cluster, HOST) == SPLIT


@every_gateway
def test_a_preview_does_not_call_an_alias_that_falls_back_lost(gateway, tmp_path):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start(cluster, replace(PLAIN, is_private=True, **CANARY))
        policy = releases.write(tmp_path / "policy.json", [POLICY])
        output = ask(cluster, tmp_path, "preview", "-f", policy).out
        assert "externalName: m-predictor." in output
        assert "stops answering" not in output


@every_gateway
def test_the_mass_change_guard_does_not_hold_the_closing_of_an_alias(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start(cluster, WITH_KEYS)
        cluster.crash()
        cluster.apply(POLICY)
        cluster.start()
        cluster.run(30)
        cluster.crash()
        cluster.run(waits.DNS_SECONDS)
        cluster.start()
        cluster.run(20)
        assert (measure(cluster, ALIAS_HOST), has_route(cluster)) == (STABLE, False)
        assert "MassChangeHeld" not in {event.reason for event in cluster.events}


def test_a_pause_does_not_hold_the_closing_of_an_alias():
    with Cluster(installations.ISTIO, 1) as cluster:
        start(cluster, WITH_KEYS)
        deploy(cluster, WITH_KEYS, obstacle="pause")
        apply(cluster, POLICY, seconds=90)
        assert (measure(cluster, ALIAS_HOST), has_route(cluster)) == (STABLE, False)


@every_gateway
def test_the_alias_answers_when_its_gateway_is_deleted(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service())
        cluster.api.remove(parse_service(cluster.api.objects[ALIAS]["spec"]["externalName"], ""))
        apply(cluster, seconds=90)
        assert (measure(cluster, HOST), read_ready(cluster)) == (STABLE, "True")
        assert "was not found" in read_bypass(cluster)["message"]
        assert measure(cluster, ALIAS_HOST) == STABLE


def test_a_fallback_follows_a_promotion_by_name():
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES, POLICY, build_service(is_named=True))
        require_answers(cluster, HOST)
        promoted = build_service(is_named=True, stable=CANARY["canary"], canary=None)
        apply(cluster, promoted, seconds=90)
        assert measure(cluster, HOST) == {"v2": 100}


@every_gateway
def test_a_domain_that_is_mapped_to_the_alias_keeps_answering(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start(cluster, replace(PLAIN, has_mapping=True, **CANARY))
        apply(cluster, builders.mapping(MAPPING.name, "v1", "Service", ALIAS.name))
        assert measure(cluster, MAPPING.name) == SPLIT
        require_answers(cluster, MAPPING.name)
        apply(cluster, POLICY, seconds=90)
        assert measure(cluster, MAPPING.name) == STABLE


@every_gateway
def test_a_restored_alias_keeps_its_split(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        apply(cluster, *PREREQUISITES, build_service(is_named=True))
        restore(cluster)
        assert (measure(cluster, HOST), read_ready(cluster)) == (SPLIT, "True")


def test_a_quota_that_refuses_the_alias_blocks_nothing_else():
    with Cluster(installations.ISTIO, 1) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        limit_services(cluster, 1)
        require_answers(cluster, HOST)
        cluster.apply(build_service())
        cluster.run(120)
        assert (measure(cluster, HOST), read_ready(cluster)) == (STABLE, "True")
        assert "does not exist" in read_bypass(cluster)["message"]
        assert any("exceeded quota" in event.message for event in cluster.events)
        deploy(cluster, BEHIND_TRANSFORMER)
        assert not [ref for ref in cluster.api.objects if "blue" in ref.name]


@pytest.mark.parametrize(("is_named", "ready"), [(False, "True"), (True, "Unknown")])
def test_a_new_service_is_ready_without_its_alias_unless_a_caller_names_that(is_named, ready):
    with Cluster(installations.ISTIO, 1) as cluster:
        apply(cluster, *PREREQUISITES)
        limit_services(cluster, 3)
        cluster.apply(build_service(is_named=is_named))
        cluster.run(120)
        assert (read_ready(cluster), measure(cluster, HOST) == STABLE) == (ready, not is_named)
        cluster.api.intercept = lambda _: None
        apply(cluster, seconds=600)
        assert measure(cluster, HOST) == SPLIT
