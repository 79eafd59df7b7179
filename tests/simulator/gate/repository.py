"""A repository with two models, hand-written routes and policies, and the edits to it."""

from dataclasses import dataclass, replace
from typing import NamedTuple

from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.refs import ref_of
from tests.kingress.builders import NAMESPACE, build
from tests.simulator import steps
from tests.simulator.installations import PUBLIC_GATEWAY, Installation
from tests.simulator.kserve.alone import AloneInstallation
from tests.simulator.kserve.cluster import KServeInstallation
from tests.simulator.manifests import NAMES, PREREQUISITES, Call, Desired, Model
from tests.simulator.network import TAG_HEADER

HOSTS = ("models.example.org", "scores.example.org")
PATHS = ("/v1/models/m:predict", "/v1/models/n:predict")
MATCHES = (("prefix", "/"), ("prefix", "/v1"), *(("exact", path) for path in PATHS))
OTHER_PATHS = ("/v1/models", "/v2/models/m/infer")
OTHER_HOST = "wiki.example.org"
CLIENT_NAMESPACES = ("gateways", "ingressctl", "knative-serving", NAMESPACE)


class Rule(NamedTuple):
    """A hand-written rule that sends requests to a Service."""

    host: str
    match: tuple[str, str]
    service: str
    rewrites_host: bool = False
    port: int = 80

    def accepts(self, call):
        kind, value = self.match
        is_match = call.path == value if kind == "exact" else call.path.startswith(value)
        return call.host == self.host and is_match


OTHER_RULE = Rule(OTHER_HOST, MATCHES[0], "wiki")
"""The route of another application, which the simulator does not run."""


class NetworkPolicy(NamedTuple):
    """Admits only these namespaces to the pods of one model, or of another application."""

    target: str
    namespaces: tuple[str, ...]


@dataclass(frozen=True)
class Repository:
    """Everything that is in Git. `logins` are the hosts at which Istio's gateway wants a token."""

    installation: Installation
    main: Desired
    other: Desired
    rules: tuple[Rule, ...] = ()
    network_policies: tuple[NetworkPolicy, ...] = ()
    logins: tuple[str, ...] = ()

    @classmethod
    def draw(cls, random, installation):
        is_alone = isinstance(installation, AloneInstallation)
        modes = (installation.mode,) if is_alone else ("Standard", "Knative")
        main = Desired(
            random.choice(modes),
            random.choice(modes),
            graph_timeout=random.randrange(2),
            has_tags=random.random() < 0.5,
            is_graph_exposed=random.random() < 0.5,
        )
        other = Desired(random.choice(modes), "", Model("w1"), names=NAMES._replace(name="n"))
        return cls(installation, main, other)

    @property
    def is_kserve_alone(self):
        return isinstance(self.installation, AloneInstallation)

    @property
    def has_kserve(self):
        return isinstance(self.installation, KServeInstallation)

    def build(self):
        """Return all manifests by their references."""
        objects = (
            *map(_add_h2c_port, self.installation.build_objects()),
            *self.installation.build_domain_config(self.main.domain),
            *PREREQUISITES,
            *map(self._name_canary, self.main.build().values()),
            self.other.build()[self.other.names.service],
            *map(self._build_route, (*HOSTS, OTHER_HOST)),
            *map(_build_network_policy, self.network_policies),
            *map(_build_login, self.logins),
        )
        return {ref_of(obj): obj for obj in objects if obj}

    def list_calls(self):
        """Return the requests that clients may know, whether or not they are answered."""
        public = self._list_generated_calls()
        names = (NAMES.parse_host(call.host) for call in public)
        local = map(NAMES.format_local_host, names)
        return [
            *public,
            *(call._replace(host=host) for call, host in zip(public, local, strict=True)),
            Call(NAMES.format_local_host(f"m{ALIAS_SUFFIX}")),
            *([Call(NAMES.mapping.name)] if self.main.has_mapping else []),
            *(Call(host, path) for host in HOSTS for path in (*PATHS, *OTHER_PATHS)),
        ]

    def _list_generated_calls(self):
        """Return the requests for public hosts whose name also exists in the cluster."""
        return [
            *self.main.list_own_calls(),
            *self.main.list_graph_calls(),
            Call(self.main.format_host("n"), PATHS[1]),
            *(
                Call(
                    self.main.format_host(name), path, headers=((TAG_HEADER, tag),), is_split=False
                )
                for name, path in (("m", PATHS[0]), ("m", "/v1/models/m:explain"), ("g", PATHS[0]))
                for tag in ("stable", "blue", "green", "latest", "prev")
            ),
        ]

    def _name_canary(self, obj):
        """KServe 0.21 requires this field, which only ingressctl's webhook would add."""
        for canary in obj["spec"].get("canary", ()) if obj and self.is_kserve_alone else ():
            canary["predictor"]["model"]["name"] = ""
        return obj

    def _build_route(self, host):
        if not (rules := [rule for rule in (*self.rules, OTHER_RULE) if rule.host == host]):
            return None
        name = host.partition(".")[0]
        if self.installation.provider == "istio":
            http = list(map(_build_istio_rule, rules))
            spec = {"hosts": [host], "gateways": [PUBLIC_GATEWAY], "http": http}
            return build("networking.istio.io/v1", "VirtualService", name, NAMESPACE, spec=spec)
        parent = dict(zip(("namespace", "name"), PUBLIC_GATEWAY.split("/"), strict=True))
        spec = {"parentRefs": [parent], "hostnames": [host], "rules": [*map(_build_rule, rules)]}
        return build("gateway.networking.k8s.io/v1", "HTTPRoute", name, NAMESPACE, spec=spec)


def _add_h2c_port(obj):
    """Give the built-in gateway's Services the port that the chart has for gRPC."""
    if ref_of(obj)[1:3] != ("Service", "ingressctl"):
        return obj
    ports = [*obj["spec"]["ports"], {"name": "http2", "port": 81}]
    return {**obj, "spec": {**obj["spec"], "ports": ports}}


def _build_istio_rule(rule):
    host = NAMES.format_local_host(rule.service)
    return {
        "match": [{"uri": dict([rule.match])}],
        "route": [{"destination": {"host": host, "port": {"number": rule.port}}}],
        **({"rewrite": {"authority": host}} if rule.rewrites_host else {}),
    }


def _build_rule(rule):
    kind, value = rule.match
    host = NAMES.format_local_host(rule.service)
    rewrite = {"type": "URLRewrite", "urlRewrite": {"hostname": host}}
    return {
        "matches": [
            {"path": {"type": "Exact" if kind == "exact" else "PathPrefix", "value": value}}
        ],
        "filters": [rewrite] if rule.rewrites_host else [],
        "backendRefs": [{"name": rule.service, "port": rule.port}],
    }


def _build_network_policy(policy):
    key = "app" if policy.target == "wiki" else "serving.kserve.io/inferenceservice"
    peers = [
        {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": name}}}
        for name in policy.namespaces
    ]
    spec = {
        "podSelector": {"matchLabels": {key: policy.target}},
        "ingress": [{"from": peers}] if peers else [],
    }
    return build("networking.k8s.io/v1", "NetworkPolicy", policy.target, NAMESPACE, spec=spec)


def _build_login(host):
    rule = {
        "from": [{"source": {"notRequestPrincipals": ["*"]}}],
        "to": [{"operation": {"hosts": [host, f"{host}:*"]}}],
    }
    spec = {"selector": {"matchLabels": {"app": "public"}}, "action": "DENY", "rules": [rule]}
    return build("security.istio.io/v1", "AuthorizationPolicy", host, "gateways", spec=spec)


def _edit_model(name):
    def edit(repository, random):
        step = steps.Step(name, random.randrange(420))
        version = f"v{random.randrange(2, 10**6)}"
        old, new = repository.main, steps.EDITS[name](repository.main, step, version)
        if old.is_rolled_out and new.canary and new.canary != old.canary:
            new = replace(new, stable=old.canary._replace(name=old.stable.name))
        return replace(repository, main=new)

    return edit


def _hide_other(repository, random):
    other = replace(repository.other, is_private=not repository.other.is_private)
    return replace(repository, other=other)


def _draw_rule(repository, random):
    """Return a rule that is usually right, and otherwise has one of the common mistakes."""
    model = random.choice((repository.main, repository.other))
    name = model.names.name
    service = f"{name}-transformer" if model.transformer else f"{name}-predictor"
    own_path = ("exact", f"/v1/models/{name}:predict")
    match = random.choice((*MATCHES[:2], own_path, own_path))
    rule = Rule(random.choice(HOSTS), match, service, model.mode == "Knative")
    mistakes = (
        {"rewrites_host": not rule.rewrites_host},
        {"service": f"{name}-explainer"},
        {"service": f"{name}-predictr"},
        {"port": 8080 if model.mode == "Standard" else 80},
    )
    return rule._replace(**random.choice(mistakes)) if random.random() < 0.3 else rule


def _add_rule(repository, random):
    rules = list(repository.rules)
    rules.insert(random.randint(0, len(rules)), _draw_rule(repository, random))
    return replace(repository, rules=tuple(rules))


def _remove_rule(repository, random):
    rules = list(repository.rules)
    if rules:
        rules.remove(random.choice(rules))
    return replace(repository, rules=tuple(rules))


def _reorder_rules(repository, random):
    return replace(repository, rules=tuple(random.sample(repository.rules, len(repository.rules))))


def _change_backend(repository, random):
    rules = list(repository.rules)
    if rules:
        index = random.randrange(len(rules))
        drawn = _draw_rule(repository, random)
        rules[index] = drawn._replace(host=rules[index].host, match=rules[index].match)
    return replace(repository, rules=tuple(rules))


def _edit_network_policy(repository, random):
    target = random.choice(("m", "m", "n", "wiki"))
    kept = tuple(policy for policy in repository.network_policies if policy.target != target)
    if random.random() < 0.2:
        return replace(repository, network_policies=kept)
    namespaces = tuple(name for name in CLIENT_NAMESPACES if random.random() < 0.8)
    return replace(repository, network_policies=(*kept, NetworkPolicy(target, namespaces)))


def _toggle_login(repository, random):
    if repository.installation.provider != "istio":
        return repository
    routed = (rule.host for rule in repository.rules)
    hosts = (*routed, OTHER_HOST, repository.main.format_host("m"), *repository.logins)
    logins = set(repository.logins) ^ {random.choice(hosts)}
    return replace(repository, logins=tuple(sorted(logins)))


_MODEL_EDITS = {
    **dict.fromkeys(("canary", "model", "transformer", "tags", "graph", "visibility"), 4),
    **dict.fromkeys(("weight", "promote", "promote-with-name", "remove-canary", "plan"), 4),
    **dict.fromkeys(("explainer", "mapping", "keys", "graph-exposure", "service-url"), 2),
    **dict.fromkeys(("port", "component-visibility", "several", "domain", "delete", "stop"), 1),
}
EDITS = {
    **{name: (_edit_model(name), weight) for name, weight in _MODEL_EDITS.items()},
    "other-visibility": (_hide_other, 2),
    "add-rule": (_add_rule, 20),
    "remove-rule": (_remove_rule, 3),
    "reorder-rules": (_reorder_rules, 8),
    "change-backend": (_change_backend, 6),
    "network-policy": (_edit_network_policy, 8),
    "login": (_toggle_login, 6),
}
"""Each edit, as a function of the repository and a random generator, with its weight."""
_NEED_INGRESSCTL = ("plan", "keys", "several")
"""The edits that are not drawn on KServe alone, whose users do not have these features."""


def draw_edit(repository, random):
    """Return the name of an edit that changes a manifest, and the repository after it."""
    while True:
        (name,) = random.choices(list(EDITS), [weight for _, weight in EDITS.values()])
        if repository.is_kserve_alone and name in _NEED_INGRESSCTL:
            continue
        edited = EDITS[name][0](repository, random)
        if edited.build() != repository.build():
            return name, edited
