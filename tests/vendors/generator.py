"""Generate objects from the OpenAPI schemas of CRDs.

Optional fields are left out at random. Fields that routing depends on mostly get plausible values,
so that the objects refer to each other and their rules are evaluated.
"""

import yaml

HOSTS = ("wiki.example.org", "*.example.org", "wiki", "wiki.lab.svc.cluster.local")
PATHS = ("/", "/a", "/a/", "^/a.*", "(")
MATCHES = (
    "Host(`wiki.example.org`)",
    "Host(`a.example.org`, `b.example.org`) && PathPrefix(`/a`)",
    '(Host("a.example.org") || Host("b.example.org")) && !Path(`/a`)',
    "HostRegexp(`.+`) && ClientIP(`10.0.0.0/8`)",
    "PathPrefix(`/`)",
    "PathRegexp(`(`) && Header(`a`, `b`)",
)
PLAUSIBLE = {
    **dict.fromkeys(("host", "hosts", "hostname", "hostnames", "fqdn", "sniHosts"), HOSTS),
    **dict.fromkeys(("path", "value", "prefix", "exact", "regex", "uri"), PATHS),
    **dict.fromkeys(("name", "gatewayClassName", "secretName", "sectionName"), ("wiki",)),
    **dict.fromkeys(("timeout", "request", "response", "backendRequest"), ("5s", "0s")),
    "namespace": ("lab", "lab", "other"),
    "gateways": ("wiki", "mesh"),
    "group": ("", "gateway.networking.k8s.io"),
    "kind": ("Service", "Gateway", "HTTPRoute", "Secret"),
    "protocol": ("HTTP", "HTTPS", "TCP"),
    "match": MATCHES,
}
ODD_TEXTS = ("", "x", "80", "true", "a: b\n- [", "{{ 1 }}", "é`\"'")


def load_schemas(path):
    """Yield the apiVersion, kind, scope and schema of each CRD's storage version in a file."""
    for crd in yaml.load_all(path.read_text(), yaml.CSafeLoader):
        if crd and crd.get("kind") == "CustomResourceDefinition":
            spec = crd["spec"]
            version = next(item for item in spec["versions"] if item["storage"])
            schema = version["schema"]["openAPIV3Schema"]
            yield f"{spec['group']}/{version['name']}", spec["names"]["kind"], spec["scope"], schema


def generate(schema, random, density, name=""):
    """Return a value of the schema's types. `density` is the chance of each optional field."""
    kind = schema.get("type")
    if "enum" in schema:
        return random.choice(schema["enum"])
    if schema.get("x-kubernetes-int-or-string"):
        return random.choice((80, "main", "80"))
    if kind == "array":
        count = max(schema.get("minItems", 0), random.choice((0, 1, 1, 1, 2)))
        return [generate(schema["items"], random, density, name) for _ in range(count)]
    if kind == "string":
        is_plausible = name in PLAUSIBLE and random.random() < 0.9
        return random.choice(PLAUSIBLE[name] if is_plausible else ODD_TEXTS)
    if kind in ("integer", "number"):
        value = random.choice((0, 1, 80, 80, 443))
        return min(max(value, schema.get("minimum", 0)), schema.get("maximum", value))
    if kind == "boolean":
        return random.random() < 0.5
    if isinstance(values := schema.get("additionalProperties"), dict):
        return {
            key: generate(values, random, density) for key in ("app", "Host")[: random.randrange(3)]
        }
    return {
        key: generate(inner, random, density, key)
        for key, inner in schema.get("properties", {}).items()
        if key in schema.get("required", ()) or random.random() < density
    }
