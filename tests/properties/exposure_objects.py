"""Objects that can expose a service, and the ways in which a request reaches it."""

from tests.access import builders
from tests.access.builders import NAMESPACE
from tests.kingress.builders import build, kingress, rule, service, split
from tests.properties.exposure_cluster import CLASSES, LOCAL_GATEWAY, Cluster

OTHER = "team-b"
OWNERS = ("iris", "lily", "app")
SERVICES = ("iris-predictor", "lily", "lily-predictor", "app", "blue-app", "app-00001", "rt")
HOSTS = (
    *(f"{name}.{NAMESPACE}.svc.cluster.local" for name in ("lily", "app", "blue-app", "rt")),
    *(f"{name}.{NAMESPACE}.example.com" for name in ("app", "lily-predictor", "rt")),
    f"app.{NAMESPACE}",
)


def build_owner(name, annotations=None, labels=None, *, is_valid=True):
    annotations = annotations or {}
    if name == "app":
        owner = builders.knative_service(name, annotations)
        owner["spec"]["traffic"][0]["revisionName"] = None if is_valid else "missing"
        owner["spec"]["traffic"][0] = {k: v for k, v in owner["spec"]["traffic"][0].items() if v}
    else:
        broken = {} if is_valid else {"predictor": {"minReplicas": "one"}}
        mode = "Standard" if name == "iris" else "Knative"
        owner = builders.service(name, annotations, mode, **broken)
    return {**owner, "metadata": {**owner["metadata"], "labels": labels or {}}}


def build_route(name="rt", configuration="app"):
    spec = {"traffic": [{"configurationName": configuration, "percent": 100}]}
    return build("serving.knative.dev/v1", "Route", name, NAMESPACE, spec=spec)


def build_alias(name, namespace, target):
    return service(name, namespace, type="ExternalName", externalName=target)


def build_mapping(host, namespace, name, kind=("v1", "Service"), annotations=None):
    mapping = builders.mapping(host, *kind, name, annotations)
    return {**mapping, "metadata": {**mapping["metadata"], "namespace": namespace}}


def build_ingress(name, namespace, provider, host, backend, **options):
    rules = rule(host, splits=[split(backend, serviceNamespace=namespace)], **options)
    return kingress(name, rules, ingress_class=CLASSES[provider], meta={"namespace": namespace})


def build_chain(random, number, provider):
    """Yield the objects of one way in, whose public host starts with its namespace."""
    namespace = random.choice((NAMESPACE, OTHER, OTHER))
    name, host = f"way-{number}", f"{namespace}-{number}.example.org"
    if random.random() < 0.5:
        suffix = random.choice((".svc.cluster.local", ".svc.cluster.local.", ".svc", ""))
        target = f"{random.choice(SERVICES)}.{NAMESPACE}{suffix}"
        if random.random() < 0.3:
            yield build_alias(name, "team-c", target)
            target = f"{name}.team-c.svc.cluster.local"
        yield build_alias(name, namespace, target)
        if random.random() < 0.5:
            yield build_mapping(host, namespace, name)
        else:
            yield build_ingress(name, namespace, provider, host, name)
        return
    yield build_alias(name, namespace, LOCAL_GATEWAY)
    rewrite = random.choice(HOSTS)
    if random.random() < 0.4:
        options = {"visibility": "ClusterLocal", "rewriteHost": rewrite}
        rewrite = f"{name}.hop.internal"
        yield build_ingress(f"{name}-hop", namespace, provider, rewrite, name, **options)
    if random.random() < 0.15 and namespace == OTHER:
        yield build_ingress(name, namespace, provider, "*", name)
    else:
        yield build_ingress(name, namespace, provider, host, name, rewriteHost=rewrite)


def list_ways_to(owner, cluster, *, has_key=False):
    reached = cluster.find_reached(has_key=has_key).items()
    return {host for ref, hosts in reached if ref.name.startswith(owner) for host in hosts}


def start(provider, monkeypatch, *more, **ingress):
    return deploy(Cluster(provider, monkeypatch, **ingress), *more)


def deploy(cluster, *more):
    mapping = build_mapping(
        "mapped.example.org", NAMESPACE, "rt", ("serving.knative.dev/v1", "Route")
    )
    cluster.apply(*map(build_owner, OWNERS), build_route(), mapping, *more)
    return cluster
