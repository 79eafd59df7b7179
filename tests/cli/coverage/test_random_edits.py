"""A random edit of a working repository is reported, or provably changes no request."""

import copy
import json
import os
import random
import re
from pathlib import Path

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.coverage import repository
from tests.cli.repository.files import commit, flux, write

EXAMPLES = int(os.environ.get("INGRESSCTL_FUZZ", "40"))
URLS = (
    "http://api.example.org/elm/v1/models/elm:predict",
    "http://mesh.example.org/v1/models/elm:predict",
    "https://legacy.example.org/v1/models/elm:predict",
)
CANNOT_AFFECT_A_MODEL = (
    r"(Deployment|Service|HTTPRoute)/shop .*",
    r"PodMonitor/models .*",
    r"Namespace/lab metadata.labels.team",
    r"HTTPRoute/api metadata.annotations.*",
    r"VirtualService/front spec.http.0.name",
    r"Gateway/(public|door) spec.(listeners.0|servers.0.port).name",
    r"InferenceService/elm metadata.annotations(.*deploymentMode)?",  # the status pins the mode
)
EVALUATED = (
    r"(Namespace/lab metadata.labels|InferenceService/\w+ ).*",
    r"LLMInferenceService/chat spec.model.*",  # its name defaults to that of the service
    r"Gateway/public spec.listeners.0.(hostname|allowedRoutes).*",
    r"Gateway/door spec.servers.0.hosts.*",
    r"HTTPRoute/api spec.rules.0.(matches|backendRefs).*",
    r"VirtualService/front spec.http.0.route.0.destination.port.*",
    r"Ingress/legacy spec.rules.0.http.paths.0.(path|pathType)",
)
"""The fields that `explain` reads. Their edits may be silent if it finds no difference."""
_NAMES = re.compile(r'"(rule|object|losers)": ("[^"]*"|\[\])')


def iter_paths(value, path=()):
    yield path
    children = value.items() if isinstance(value, dict) else ()
    for key, item in enumerate(value) if isinstance(value, list) else children:
        is_identity = (*path, key) in (("apiVersion",), ("kind",)) or (
            path == ("metadata",) and key in ("name", "namespace")
        )
        if not is_identity:
            yield from iter_paths(item, (*path, key))


def get_value(obj, path):
    return get_value(obj[path[0]], path[1:]) if path else obj


def list_edits():
    """Return the deletion of every object and field, and a change of every scalar."""
    return [
        (key, path, action)
        for key, obj in repository.load().items()
        for path in iter_paths(obj)
        for action in ("delete", "change")
        if path != ("metadata",)
        and (action == "delete" or isinstance(get_value(obj, path), str | int))
    ]


def apply(objects, key, path, action):
    edited = copy.deepcopy(objects)
    *parents, last = (key, *path)
    holder = get_value(edited, parents)
    if action == "delete":
        del holder[last]
    elif isinstance(holder[last], int):
        holder[last] += 1
    else:
        holder[last] = re.sub(r"\d+|[a-z]\b|$", lambda found: f"{found[0]}2", holder[last], count=1)
    return edited


def list_rearrangements(objects):
    """Yield each way to reorder a list, to move an item to a sibling, or to split an item."""
    for key, obj in objects.items():
        lists = [path for path in iter_paths(obj) if isinstance(get_value(obj, path), list)]
        for path in lists:
            items = get_value(obj, path)
            if items[1:]:
                yield key, path, "reorder", None
            for other in lists:
                if other != path and without_indexes(other) == without_indexes(path):
                    yield key, path, "move", other
            if items[1:] and any(isinstance(step, int) for step in path):
                yield key, path, "split", None


def without_indexes(path):
    return [step for step in path if isinstance(step, str)]


def rearrange(objects, key, path, action, other):
    edited = copy.deepcopy(objects)
    items = get_value(edited[key], path)
    if action == "reorder":
        items.reverse()
    elif action == "move":
        get_value(edited[key], other).append(items.pop())
    else:  # the innermost item that holds the list becomes two, which share the list's items
        depth = max(index for index, step in enumerate(path) if isinstance(step, int))
        siblings = get_value(edited[key], path[:depth])
        second = copy.deepcopy(siblings[path[depth]])
        get_value(second, path[depth + 1 :])[:] = [items.pop()]
        siblings.append(second)
    return edited


def is_silent():
    done = run("preview", *repository.GATE, "-o", "traffic-json")
    if done.code == 2:
        return False
    report = json.loads(done.out)
    if report["groups"]:
        return False
    return run("check", *repository.GATE).code == 0


def trace():
    answers = (run("explain", url, "-f", ".", "--against", "none", "-o", "json") for url in URLS)
    return [_NAMES.sub("", json.dumps(json.loads(done.out)["attempts"])) for done in answers]


def test_the_repository_works():
    repository.start()
    done = run("check", "-f", ".", "--against", "none")
    assert done.code == 0, done.out
    assert all("elm-predictor" in answer for answer in trace())
    assert is_silent()


@pytest.mark.slow
@pytest.mark.parametrize("part", range(2))
def test_silence_means_that_no_request_changes(part):
    objects = repository.start()
    before, edits = trace(), list_edits()
    wrong = []
    for key, path, action in random.Random(1).sample(edits, min(EXAMPLES, len(edits)))[part::2]:
        repository.save(apply(objects, key, path, action))
        name = f"{key} {'.'.join(map(str, path))}"
        if any(re.fullmatch(pattern, name) for pattern in CANNOT_AFFECT_A_MODEL):
            wrong += [f"{action} {name}: {text}" for text in repository.list_unchecked()]
        elif is_silent():
            is_read = any(re.fullmatch(pattern, name) for pattern in EVALUATED)
            wrong += [] if is_read and trace() == before else [f"{action} {name}: silent"]
    assert not wrong, "\n".join(wrong)


PROTECTED = yaml.safe_load_all("""
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: login, namespace: lab}
spec:
  selector: {matchLabels: {component: predictor}}
  rules:
  - {from: [source: {requestPrincipals: ["*"]}], to: [operation: {paths: [/v1/*, /v2/*]}]}
  - {to: [operation: {paths: [/healthz, /metrics], methods: [GET, POST]}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: guarded, namespace: lab}
spec:
  parentRefs: [{name: public, namespace: edge}]
  hostnames: [guarded.example.org]
  rules:
  - matches: [path: {value: /v1}, path: {value: /v2}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: example.org, kind: Filter, name: login}}
    - {type: ExtensionRef, extensionRef: {group: example.org, kind: Filter, name: audit}}
    backendRefs: [{name: elm-predictor, port: 80}]
  - matches: [path: {value: /healthz}, path: {value: /metrics}]
    backendRefs: [{name: elm-predictor, port: 80}]
""")
PROTECTED = {repository.get_key(obj): obj for obj in PROTECTED}


@pytest.mark.slow
@pytest.mark.parametrize("part", range(2))
def test_moving_splitting_or_reordering_the_rules_of_a_protection_is_never_silent(part):
    write({"protected.yaml": tuple(PROTECTED.values())})
    repository.start()
    edits, wrong = list(list_rearrangements(PROTECTED)), []
    for edit in random.Random(1).sample(edits, min(EXAMPLES, len(edits)))[part::2]:
        write({"protected.yaml": tuple(rearrange(PROTECTED, *edit).values())})
        if run("check", *repository.GATE).code == 0:
            wrong.append(edit)
    assert not wrong


@pytest.mark.slow
@pytest.mark.parametrize("part", range(2))
def test_moving_a_file_equals_deleting_it_unless_it_stays_deployed(part):
    objects = repository.load()
    write({f"live/{key.replace('/', '-')}.yaml": obj for key, obj in objects.items()})
    write({"sync.yaml": flux("live", "./live"), "live/moved/.keep": "", "archive/.keep": ""})
    commit()

    def list_introduced():
        found = json.loads(run("check", *repository.GATE, "-o", "json").out)["introduced"]
        return [(item["code"], item["objects"]) for item in found]

    files = sorted(Path("live").glob("*.yaml"))
    for file in random.Random(1).sample(files, min(EXAMPLES // 5, len(files)))[part::2]:
        moved = file.rename(f"live/moved/{file.name}")
        assert list_introduced() == [], file
        archived = moved.rename(f"archive/{file.name}")
        found, text = list_introduced(), archived.read_text()
        archived.unlink()
        assert found == list_introduced(), file
        file.write_text(text)
