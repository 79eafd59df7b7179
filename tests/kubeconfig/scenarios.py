"""Kubeconfigs and what the server must see. e2e/tests/cli runs kubectl on the same."""

import base64
import json
from dataclasses import dataclass, field

from tests.kubeconfig.sandbox import build_config, build_exec


@dataclass
class Scenario:
    files: list
    identity: dict
    flags: dict = field(default_factory=dict)
    env: dict = field(default_factory=dict)
    tunnel: str = ""

    def list_arguments(self):
        names = {"as_user": "as", "as_groups": "as-group"}
        return [
            f"--{names.get(name, name)}={item}"
            for name, value in self.flags.items()
            for item in (value if isinstance(value, tuple) else [value])
        ]

    def verify(self, sandbox):
        requests = sandbox.api.requests
        assert requests, "no request reached the server"
        assert all(identity == self.identity for identity in requests), requests
        assert sandbox.tunnels == {self.tunnel} - {""}, sandbox.tunnels
        requests.clear()
        sandbox.tunnels.clear()


def expect_token(token):
    return {"authorization": f"Bearer {token}"}


def build_id_token(expiry):
    payload = json.dumps({"sub": "??????", "exp": expiry}).encode()
    return f"e30.{base64.urlsafe_b64encode(payload).decode().rstrip('=')}.c2ln"


def build_oidc(config):
    defaults = {"client-id": "cli", "idp-issuer-url": "$server"}
    return {"auth-provider": {"name": "oidc", "config": defaults | config}}


DEV, PROD = build_config(), build_config(cluster={"server": "$server/prod/"}, name="prod")
AS_DEV, AS_PROD = expect_token("dev"), expect_token("prod") | {"cluster": "prod"}
KEY_PAIR, AS_CLIENT = (
    {"client-certificate": "client", "client-key": "client"},
    {"certificate": True},
)
JANE = {"token": "dev", "as": "jane", "as-groups": ["a", "b"]}
AS_JANE = AS_DEV | {"impersonate-user": "jane", "impersonate-group": "a,b"}
PROXIED = {"server": "https://api.test"}
NO_CA = {"certificate-authority": None}
ID_TOKEN = build_id_token(2**33)

ACCEPTED = {
    "first current-context wins": Scenario([DEV, PROD], AS_DEV),
    "reversed files and a path prefix": Scenario([PROD, DEV], AS_PROD),
    "first entry wins as a whole": Scenario(
        [DEV, build_config(JANE, {"server": "$server/prod"})], AS_DEV
    ),
    "empty and missing files": Scenario(["", None, "# comment\n", DEV, ""], AS_DEV),
    "null lists": Scenario(["clusters: null\nusers: null\ncontexts: null\n", DEV], AS_DEV),
    "empty current-context first": Scenario([build_config(current=""), PROD], AS_PROD),
    "empty current-context last": Scenario([PROD, build_config(current="")], AS_PROD),
    "current-context in its own file": Scenario(["current-context: prod", DEV, PROD], AS_PROD),
    "default location": Scenario(
        [(".kube/config", build_config(cluster={"certificate-authority": "../api.test"}))],
        AS_DEV,
        env={"KUBECONFIG": ""},
    ),
    "JSON with tabs": Scenario([json.dumps(DEV, indent="\t")], AS_DEV),
    "unquoted date": Scenario(
        ["users: [{name: dev, user: {token: 2025-01-01}}]", DEV], expect_token("2025-01-01")
    ),
    "--context": Scenario([build_config(current="gone"), PROD], AS_PROD, {"context": "prod"}),
    "--user": Scenario([DEV, PROD], expect_token("prod"), {"user": "prod"}),
    "flags without a context": Scenario(
        [build_config(current="")], AS_DEV, {"cluster": "dev", "user": "dev"}
    ),
    "relative key pair": Scenario([build_config(KEY_PAIR)], AS_CLIENT),
    "user in another directory": Scenario(
        [("other/config", build_config({"tokenFile": "../token"}, clusters=[])), DEV],
        expect_token("file"),
    ),
    "inline certificates": Scenario(
        [
            build_config(
                {"client-certificate-data": "$client", "client-key-data": "$client"},
                NO_CA | {"certificate-authority-data": "$authority"},
            )
        ],
        AS_CLIENT,
    ),
    "insecure": Scenario(
        [build_config(cluster=NO_CA | {"insecure-skip-tls-verify": True})], AS_DEV
    ),
    "tokenFile with a newline": Scenario(
        [build_config({"tokenFile": "token"})], expect_token("file")
    ),
    "tokenFile over token": Scenario(
        [build_config({"tokenFile": "token", "token": "dev"})], expect_token("file")
    ),
    "token if tokenFile is missing": Scenario(
        [build_config({"tokenFile": "gone", "token": "dev"})], AS_DEV
    ),
    "basic": Scenario(
        [build_config({"username": "a", "password": "b"})], {"authorization": "Basic YTpi"}
    ),
    "oidc": Scenario([build_config(build_oidc({"id-token": ID_TOKEN}))], expect_token(ID_TOKEN)),
    "as and as-groups": Scenario([build_config(JANE)], AS_JANE),
    "as-uid and as-user-extra": Scenario(
        [build_config(JANE | {"as-uid": "7", "as-user-extra": {"a.io/b": ["c", "d"]}})],
        AS_JANE | {"impersonate-uid": "7", "impersonate-extra-a.io%2fb": "c,d"},
    ),
    "--as": Scenario(
        [build_config(JANE)], AS_JANE | {"impersonate-user": "joe"}, {"as_user": "joe"}
    ),
    "--as-group": Scenario(
        [build_config(JANE)], AS_JANE | {"impersonate-group": "c"}, {"as_groups": ("c",)}
    ),
    "relative exec command": Scenario(
        [build_config(build_exec(env=None, args=None))], expect_token("plugin")
    ),
    "exec on the PATH": Scenario(
        [
            build_config(
                build_exec(
                    command="cat",
                    args=["$directory/token.json"],
                    env=[{"name": "PATH", "value": "/nonexistent"}],
                )
            )
        ],
        expect_token("plugin"),
    ),
    "exec env and certificate": Scenario(
        [build_config(build_exec(env=[{"name": "OUTPUT", "value": "cert.json"}]))], AS_CLIENT
    ),
    "token over exec": Scenario([build_config(build_exec() | {"token": "dev"})], AS_DEV),
    "certificate over exec": Scenario([build_config(build_exec() | KEY_PAIR)], AS_CLIENT),
    "HTTP proxy": Scenario(
        [build_config(cluster={"proxy-url": "http://me:p%40ss@$proxy"})],
        AS_DEV,
        env={"NO_PROXY": "*"},
        tunnel="http 127.0.0.1",
    ),
    "SOCKS5 with tls-server-name": Scenario(
        [build_config(KEY_PAIR, {"proxy-url": "socks5://me:p%40ss@$socks"})],
        AS_CLIENT,
        tunnel="socks 127.0.0.1",
    ),
    "HTTPS_PROXY": Scenario(
        [build_config(cluster=PROXIED)],
        AS_DEV,
        env={
            "HTTPS_PROXY": "$proxy",
            "https_proxy": "socks5://$socks",
            "NO_PROXY": ".api.test,api.test:1",
        },
        tunnel="http api.test",
    ),
    "SOCKS5 in https_proxy": Scenario(
        [build_config(cluster=PROXIED)],
        AS_DEV,
        env={"https_proxy": "socks5://$socks"},
        tunnel="socks api.test",
    ),
    "loopback is not proxied": Scenario([DEV], AS_DEV, env={"HTTPS_PROXY": "http://$proxy"}),
}

# By the expected error message. "s3cret" must never be printed.
REJECTED = {
    "invalid YAML or JSON at line 2": "users:\n- token: s3cret: x\n",
    "Expected `array`, got `str` - at `$.users`": build_config(users="s3cret"),
    "duplicate name 'dev' in users": build_config(users=DEV["users"] * 2),
    "context 'gone' does not exist": build_config(current="gone"),
    "cannot read certificate-authority": build_config(cluster={"certificate-authority": "gone"}),
    "no valid PEM certificate": build_config(cluster={"certificate-authority": "token"}),
    "certificate verify failed": build_config(cluster={"certificate-authority": "client"}),
    "not valid for 'other.test'": build_config(
        cluster={"tls-server-name": "other.test", "proxy-url": "socks5://$socks"}
    ),
    "insecure-skip-tls-verify are both set": build_config(
        cluster={"insecure-skip-tls-verify": True}
    ),
    "authority-data are both set": build_config(
        cluster={"certificate-authority-data": "$authority"}
    ),
    "not valid base64": build_config({"client-certificate-data": "s3cret!"}),
    "needs client-key": build_config({"client-certificate": "client"}),
    "not a matching": build_config(KEY_PAIR | {"client-key": "api.test"}),
    "cannot read tokenFile": build_config({"tokenFile": "gone"}),
    "token contains a line break": build_config({"token": "s3cret\nX: y"}),
    "contains a control character": build_config(JANE | {"as": "a\nb"}),
    "requires a user": build_config(JANE | {"as": ""}),
    "proxy-url must be a URL": build_config(cluster={"proxy-url": "ftp://me:s3cret@$proxy"}),
    "proxy error 407": build_config(cluster={"proxy-url": "http://me:s3cret@$proxy"}),
    "SOCKS5 proxy 127.0.0.1": build_config(cluster={"proxy-url": "socks5://me:s3cret@$socks"}),
    "was not found; get it here": build_config(
        build_exec(command="./gone", installHint="get it\nhere")
    ),
    "exit code 1": build_config(build_exec(command="false")),
    "its output: Expected `object`": build_config(build_exec(command="echo", args=["s3cret"])),
    "not an ExecCredential of apiVersion": build_config(
        build_exec(apiVersion="client.authentication.k8s.io/v1beta1")
    ),
    "stdin is not a terminal": build_config(build_exec(interactiveMode="Always")),
    "'refresh-token' is missing": build_config(build_oidc({"id-token": build_id_token(1)})),
}

WITH_CLUSTER_INFO = build_config(
    build_exec(provideClusterInfo=True),
    {"extensions": [{"name": "client.authentication.k8s.io/exec", "extension": {"audience": 7}}]},
)
