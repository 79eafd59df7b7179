"""Manifests, keys and tokens for the tests of access policies."""

import base64
import hmac
import json
from datetime import UTC, datetime

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa, utils

from ingressctl.api.access import settings
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import loader, overlay
from ingressctl.plan.routing import proxy_routes
from ingressctl.reconcile import registry
from tests.unit.plan.checks import objects

NOW = datetime(2026, 1, 1, tzinfo=UTC)
NAMESPACE = "team-a"
ISSUER, AUDIENCE = "https://login.example.org", "models"
KEYS = {settings.API_KEYS: "keys"}
POD = {"containers": [{"name": "kserve-container", "image": "model:1"}]}
EVERYTHING = Settings(write=frozenset({"routes", "workloads", "serving"}), assume="ready")


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def encode_number(number):
    return encode(number.to_bytes((number.bit_length() + 7) // 8))


class Signer:
    """A new signing key for one algorithm."""

    def __init__(self, algorithm="ES256"):
        self.algorithm = algorithm
        if algorithm == "ES256":
            self._key = ec.generate_private_key(ec.SECP256R1())
            point = self._key.public_key().public_numbers()
            x, y = (encode(number.to_bytes(32)) for number in (point.x, point.y))
            self.jwk = {"kty": "EC", "crv": "P-256", "x": x, "y": y}
        elif algorithm == "EdDSA":
            self._key = ed25519.Ed25519PrivateKey.generate()
            x = encode(self._key.public_key().public_bytes_raw())
            self.jwk = {"kty": "OKP", "crv": "Ed25519", "x": x}
        elif algorithm == "HS256":
            self._key = ed25519.Ed25519PrivateKey.generate().private_bytes_raw()
            self.jwk = {"kty": "oct", "k": encode(self._key)}
        else:
            self._key = rsa.generate_private_key(65537, 2048)
            modulus = self._key.public_key().public_numbers().n
            self.jwk = {"kty": "RSA", "n": encode_number(modulus), "e": "AQAB"}
        self.jwks = json.dumps({"keys": [self.jwk]})

    def issue(self, **claims):
        """Return a token. A claim that is None is left out."""
        claims = {"iss": ISSUER, "aud": AUDIENCE, "sub": "carol", **claims}
        parts = ({"alg": self.algorithm}, {k: v for k, v in claims.items() if v is not None})
        signed = ".".join(encode(json.dumps(part).encode()) for part in parts)
        return f"{signed}.{encode(self._sign(signed.encode()))}"

    def _sign(self, data):
        sha = hashes.SHA256()
        if self.algorithm == "ES256":
            pair = utils.decode_dss_signature(self._key.sign(data, ec.ECDSA(sha)))
            return b"".join(number.to_bytes(32) for number in pair)
        if self.algorithm == "EdDSA":
            return self._key.sign(data)
        if self.algorithm == "HS256":
            return hmac.digest(self._key, data, "sha256")
        pss = padding.PSS(padding.MGF1(sha), 32)
        return self._key.sign(data, pss if self.algorithm == "PS256" else padding.PKCS1v15(), sha)


def jwt(**fields):
    fields = fields or {"jwksSecret": "jwks"}
    return {settings.JWT: json.dumps({"issuer": ISSUER, "audiences": [AUDIENCE], **fields})}


def add_issuer(**fields):
    """Return the annotation of `jwt` with a second issuer."""
    second = json.dumps({"issuer": "second", "audiences": [AUDIENCE], **fields})
    return {settings.JWT: f"[{jwt()[settings.JWT]}, {second}]"}


def secret(name="keys", entries=None, namespace=NAMESPACE):
    entries = {"alice": "key-of-alice", "bob": "key-of-bob"} if entries is None else entries
    data = {key: base64.b64encode(text.encode()).decode() for key, text in entries.items()}
    return objects.obj("v1", "Secret", name, namespace, data=data)


def service(name="iris", annotations=KEYS, mode="Standard", labels=None, **spec):
    return objects.obj(
        "serving.kserve.io/v1beta1",
        "InferenceService",
        name,
        annotations={"serving.kserve.io/deploymentMode": mode, **annotations},
        labels=labels or {},
        spec={"predictor": POD, **spec},
    )


def graph(name, annotations=KEYS, mode="Standard", step=None):
    step = step or {"serviceUrl": "http://other.team-a.svc.cluster.local/"}
    return objects.obj(
        "serving.kserve.io/v1alpha1",
        "InferenceGraph",
        name,
        annotations={"serving.kserve.io/deploymentMode": mode, **annotations},
        spec={"nodes": {"root": {"routerType": "Sequence", "steps": [step]}}},
    )


def knative_service(name="app", annotations=KEYS):
    traffic = [{"latestRevision": True, "percent": 100, "tag": "blue"}]
    spec = {"template": {"spec": {"containers": [{"image": "app:1"}]}}, "traffic": traffic}
    return objects.obj(
        "serving.knative.dev/v1", "Service", name, annotations=annotations, spec=spec
    )


def mapping(host, api_version, kind, name, annotations=None):
    target = {"apiVersion": api_version, "kind": kind, "name": name}
    return objects.obj(
        "serving.knative.dev/v1beta1",
        "DomainMapping",
        host,
        annotations=annotations or {},
        spec={"ref": target},
    )


def configure(ingress_class="kourier", **ingress):
    """Return the ConfigMaps of an installation that replaces KServe and Knative Serving."""
    local = "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
    main = objects.config(localGatewayService=local, knativeLocalGatewayService=local, **ingress)
    main["data"]["router"] = json.dumps(
        {"image": "router:1", "memoryRequest": "1Gi", "memoryLimit": "1Gi"}
        | {"cpuRequest": "1", "cpuLimit": "1"}
    )
    network = {
        "ingress-class": f"{ingress_class}.ingress.networking.knative.dev",
        "autocreate-cluster-domain-claims": "true",
    }
    return [
        main,
        objects.config_map("config-network", network),
        objects.config_map("config-domain", {"example.com": ""}),
        objects.config_map("config-features", {"tag-header-based-routing": "enabled"}),
    ]


def compute_routes(manifests, options=EVERYTHING):
    """Return what `up` would serve."""
    text = "\n---\n".join(map(json.dumps, manifests)).encode()
    documents = loader.parse(b"---\n" + text, "input.yaml").documents
    laid = overlay.build(Snapshot.of(()), documents, namespace=NAMESPACE)
    return proxy_routes.compute_routes(laid, options, now=NOW, providers=registry.load_providers())
