"""Objects in which several fields, or several objects, multiply each other's cost."""

from collections.abc import Callable

from ingressctl.api import limits
from ingressctl.api.refs import Raw
from tests.oversized.generator import SEEDS, Case, put, shrink_to_limits, vary

ARGS = ("spec", "predictor", "model", "args")
STEPS = ("spec", "nodes", "root", "steps")
WINDOW = ("spec", "template", "metadata", "annotations", "autoscaling.knative.dev/window")
ROLLOUT = ("metadata", "annotations", "serving.knative.dev/rollout-duration")
SERVICE, GRAPH, KSERVICE, KINGRESS = (
    SEEDS[name][0] for name in ("InferenceService", "InferenceGraph", "Service", "Ingress")
)
CANARIES = [vary(SERVICE["spec"]["canary"][0], number) for number in range(limits.MAX_CANARIES)]


def with_args(*args: str) -> list[Raw]:
    return [put(SERVICE, ARGS, list(args))]


def with_patterns(*patterns: str) -> list[Raw]:
    return [put(GRAPH, ("spec", "requestHeaders"), list(patterns))]


def build_graph(name: str, steps: list[Raw]) -> Raw:
    return put(
        put(GRAPH, ("metadata", "name"), name),
        STEPS[:-1],
        {"routerType": "Sequence", "steps": steps},
    )


def build_branching_templates() -> list[Raw]:
    calls = (
        f'{{{{define "{n}"}}}}' + f'{{{{template "{n + 1}"}}}}' * 2 + "{{end}}" for n in range(40)
    )
    return with_args("".join(calls) + '{{define "40"}}{{end}}{{template "0"}}')


def build_canaries_of_runtime(field: str, value: object) -> list[Raw]:
    runtime, user = SEEDS["ServingRuntime"]
    canaries = [
        put(item, ("predictor", "model", "modelFormat", "name"), "custom") for item in CANARIES
    ]
    return [
        put(runtime, ("spec", "containers", 0, field), value),
        put(user, ("spec", "canary"), canaries),
    ]


def build_canaries_with(annotations: dict[str, str]) -> list[Raw]:
    return [
        put(put(SERVICE, ("spec", "canary"), CANARIES), ("metadata", "annotations"), annotations)
    ]


def build_tags_with(annotations: dict[str, str]) -> list[Raw]:
    tagged, rest = KSERVICE["spec"]["traffic"]
    traffic = [*(vary(tagged, number) for number in range(limits.MAX_TRAFFIC_TARGETS - 1)), rest]
    return [
        put(put(KSERVICE, ("spec", "traffic"), traffic), ("metadata", "annotations"), annotations)
    ]


def build_kingress(count: int, splits: int = 1, header: str = "a") -> Raw:
    rule = KINGRESS["spec"]["rules"][0]
    path = rule["http"]["paths"][0]
    path = path | {"splits": path["splits"][:1] * (splits - 1) + path["splits"][1:]}
    paths = [vary(path, number) | {"appendHeaders": {"a": header}} for number in range(count)]
    hosts = [f"a{number}.example.org" for number in range(count)]
    return put(KINGRESS, ("spec", "rules"), [rule | {"hosts": hosts, "http": {"paths": paths}}])


def build_storage_uris(count: int) -> Raw:
    uris = [{"uri": f"pvc://a{number}", "mountPath": f"/m/{number}"} for number in range(count)]
    model = {"modelFormat": {"name": "sklearn"}}
    return put(SERVICE, ("spec", "predictor"), {"model": model, "storageUris": uris})


def build_containers(count: int) -> Raw:
    containers = [{"name": f"c{number}", "image": "a:1"} for number in range(count)]
    return put(SERVICE, ("spec", "predictor", "containers"), containers)


PADDING: list[Raw] = [{}] * 450_000
MANAGED_FIELDS = ("metadata", "managedFields")
FIELD_SET = [
    {"manager": "a", "operation": "Update", "fieldsV1": {f"f:{n}": {} for n in range(110_000)}}
]
MANY_KEYS = {f"n{number}": "a" * 100 for number in range(2000)}

REFUSED: dict[str, tuple[str, Callable[[], list[Raw]]]] = {
    "doubling variable": (
        "spec.predictor.model.args[0]",
        lambda: with_args('{{$x := "a"}}{{range 30}}{{$x = print $x $x}}{{end}}'),
    ),
    "10,000 loops": (
        "spec.predictor.model.args",
        lambda: with_args(*(f"{{{{range 9000}}}}{{{{end}}}}{n}" for n in range(10_000))),
    ),
    "1,000 loops": (
        "spec.predictor.model.args[",
        lambda: with_args(*(f"{{{{range 9000}}}}{{{{end}}}}{n}" for n in range(1000))),
    ),
    "long loop body": (
        "spec.predictor.model.args[0]",
        lambda: with_args("{{range 9000}}" + "{{$x := 1}}" * 300 + "{{end}}"),
    ),
    "repeated printf argument": (
        "spec.predictor.model.args[0]",
        lambda: with_args(
            '{{$x := printf "%9999d" 1}}{{$y := printf "' + "%[1]s" * 9000 + '" $x}}'
        ),
    ),
    "branching templates": ("spec.predictor.model.args[0]", build_branching_templates),
    "long window": (WINDOW[-1], lambda: [put(KSERVICE, WINDOW, "1" * 100_000)]),
    "long rollout duration": (ROLLOUT[-1], lambda: [put(KSERVICE, ROLLOUT, "1" * 100_000)]),
    "long list of origins": (
        "ingressctl.dev/cors",
        lambda: [put(GRAPH, ("metadata", "annotations", "ingressctl.dev/cors"), "a," * 100_000)],
    ),
    "long header patterns": (
        "spec.requestHeaders[0]",
        lambda: with_patterns(*("[ -\uffff]" * 1400 + str(n) for n in range(20))),
    ),
    "wide header patterns": (
        "spec.requestHeaders[0]",
        lambda: with_patterns(*("[ -\uffff]" * 100 + str(n) for n in range(8))),
    ),
    "many empty rules": ("spec.rules", lambda: [put(KINGRESS, ("spec", "rules"), PADDING)]),
    "many hosts with many paths": ("spec.rules[0]", lambda: [build_kingress(65)]),
    "many hosts with long paths": ("spec.rules[0]", lambda: [build_kingress(17, 1, "a" * 8000)]),
    "2,000 steps": (
        "spec.nodes.root.steps",
        lambda: [
            build_graph("large", [{"graphName": "inner"}] * 2000),
            build_graph("inner", [{"graphName": "absent"}] * 2000),
        ],
    ),
    "loop of large graphs": (
        "spec.nodes.root.steps[0].graphName",
        lambda: [
            build_graph("large", [{"graphName": "inner"}] * 1000),
            build_graph("inner", [{"graphName": "large"}] * 1000),
        ],
    ),
}
"""The field that the refusal names, and the objects, of which the first is refused."""

ADMITTED: dict[str, Callable[[], list[Raw]]] = {
    "graph of graphs": lambda: [
        build_graph("large", [{"graphName": "inner"}] * 1024),
        build_graph("inner", [{"serviceUrl": f"http://a{n}.team-a/"} for n in range(1024)]),
    ],
    "flags in header patterns": lambda: with_patterns(
        *("(?i)" * 4 + "(a|b)" * 4 + "[a-z]" * 90 + str(n) for n in range(8))
    ),
    "canaries with a long annotation": lambda: build_canaries_with({"note": "a" * 250_000}),
    "canaries with many annotations": lambda: build_canaries_with(MANY_KEYS),
    "canaries of a large runtime": lambda: build_canaries_of_runtime(
        "env", [{"name": f"A{number}", "value": "a" * 200} for number in range(2000)]
    ),
    "canaries of a looping runtime": lambda: build_canaries_of_runtime(
        "args", ["{{range 9000}}{{end}}"]
    ),
    "tags with a long annotation": lambda: build_tags_with({"note": "a" * 250_000}),
    "tags with many annotations": lambda: build_tags_with(MANY_KEYS),
    "many storage URIs": lambda: [shrink_to_limits(build_storage_uris, limits.MAX_ITEMS)],
    "many volumes": lambda: Case(
        "KnativeMode", ("spec", "predictor", "volumes"), "variants", True
    ).build(),
    "many containers": lambda: [shrink_to_limits(build_containers, limits.MAX_ITEMS)],
    "long status": lambda: [put(SERVICE, ("status", "padding"), PADDING)],
    "long Knative status": lambda: [put(KSERVICE, ("status", "padding"), PADDING)],
    "long managedFields": lambda: [put(SERVICE, MANAGED_FIELDS, FIELD_SET)],
    "long Knative managedFields": lambda: [put(KSERVICE, MANAGED_FIELDS, FIELD_SET)],
    "hosts times paths": lambda: [shrink_to_limits(build_kingress, 1024)],
    "hosts times splits": lambda: [shrink_to_limits(lambda n: build_kingress(n, n), 100)],
    "hosts times headers": lambda: [
        shrink_to_limits(lambda n: build_kingress(n, 1, "a" * 8000), 64)
    ],
}
