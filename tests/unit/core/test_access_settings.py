"""A setting is harmless only if it is listed as such."""

import pytest

from ingressctl.core.access.access_settings import classify


@pytest.mark.parametrize(
    ("name", "value", "effect"),
    [
        ("proxy-read-timeout", "600", "harmless"),
        ("auth-timeout", "5", "doubtful"),
        ("never-heard-of", "1", "doubtful"),
        ("enable-modsecurity", "true", "doubtful"),
        ("enable-modsecurity", "false", "harmless"),
        ("allow_public_unauthenticated_access", "false", "doubtful"),
        ("scheme", "internet-facing", "harmless"),
        ("scheme", "internal", "internal"),
        ("aws-load-balancer-scheme", "internal", "internal"),
        ("aws-load-balancer-internal", "0.0.0.0/0", "internal"),
        ("azure-load-balancer-internal", "true", "internal"),
        ("azure-load-balancer-internal", "false", "doubtful"),
        ("load-balancer-type", "Internal", "internal"),
        ("use-private-ip", "true", "internal"),
        ("alibaba-cloud-loadbalancer-address-type", "intranet", "internal"),
        ("router.entrypoints", "internal", "internal"),
        ("router.middlewares", "team-a-compress@kubernetescrd, cors@file", "harmless"),
        ("router.middlewares", "team-a-compress@kubernetescrd,edge@file", "protective"),
        ("router.middlewares", "team-a-auth-headers@kubernetescrd", "protective"),
        ("router.middlewares", "team-a-vpn-and-compress@kubernetescrd", "protective"),
        ("plugins", "rate-limiting, prometheus", "harmless"),
        ("plugins", "cors, ip-restriction", "protective"),
        ("router.entrypoints", "web,websecure", "harmless"),
        ("router.entrypoints", "web,intranet", "doubtful"),
        ("backend-config", '{"default": "slow"}', "doubtful"),
        ("backend-config", '{"default": "iap"}', "protective"),
        ("wafv2-acl-arn", "arn:aws:wafv2:acl", "protective"),
        ("wafv2-acl-arn", "none", "harmless"),
        ("policies", "office", "protective"),
        ("allowlist-source-range", "10.0.0.0/8, 0.0.0.0/0", "harmless"),
        ("allowlist-source-range", "10.0.0.0/0000", "protective"),
        ("denylist-source-range", "0.0.0.0/0", "protective"),
        ("server-snippet", 'more_set_headers "A: b; c";\n# why\ngzip on;', "harmless"),
        ("server-snippet", "if ($http_x_key != a) { return 444; }", "protective"),
        ("server-snippet", "gzip on; access_by_lua_file check.lua;", "doubtful"),
        ("backend-config-snippet", "http-request reject unless { src 10.0.0.0/8 }", "doubtful"),
    ],
)
def test_the_effect_follows_from_the_name_and_value(name, value, effect):
    assert classify(name, value) == effect
