"""Fuzz LLMInferenceServices and pools: the commands report errors, and never an exception.

INGRESSCTL_FUZZ=N runs N examples.
"""

import copy
import os
import random

import pytest

from tests import llm_manifests as m
from tests import model_manifests
from tests.cli.llm_commands import offline
from tests.cli.objects import edit

EXAMPLES = min(int(os.environ.get("INGRESSCTL_FUZZ", "25")), 3000)
VALUES = (None, True, 0, -1, 1.5, "", "x", "*", "{{ .X }}", [], [None], [{}], ["x"], {}, {"x": []})
COMMANDS = (
    ("check",),
    ("preview",),
    ("describe", "llmisvc/chat", "-n", "lab"),
    ("explain", f"http://{model_manifests.HOST}/v1/completions", "-d", '{"model": "sql"}'),
    ("explain", "http://a.test/v1/completions", "-d", '{"model": "sql"}'),
)


def build_objects():
    rules = m.route("lab/chat", m.to_pool("chat-inference-pool"))["spec"]
    picker = m.deployment("picker", 9002, args=["--secure-serving=false"])["spec"]["template"][
        "spec"
    ]
    router = {"scheduler": {"pool": {"spec": m.pool()["spec"]}, "template": picker}}
    group = {"group": "g", "weight": 1}
    service = m.member(adapters=["sql"], route=group, api_keys="keys")
    service["spec"] |= {"baseRefs": [{"name": "base"}], "labels": {"app": "chat"}}
    parents = [{"parentRef": {"name": "inner"}, "conditions": [{"type": "Accepted"}]}]
    service["status"] = {
        "url": "http://a.test/lab/chat",
        "addresses": [{"models": [{"name": "publishers/lab/models/tiny"}]}],
        "conditions": [{"type": "Ready", "status": "True"}],
        "annotations": {"serving.kserve.io/config-llm-scheduler": "base"},
        "appliedConfigs": [{"name": "base"}],
    }
    return [
        service,
        m.member("next", route=group, api_keys="keys"),
        m.llm_service("own", "own", router={"route": {"http": {"spec": rules}}}),
        m.llm_service("refs", "refs", router={"route": {"http": {"refs": [{"name": "code"}]}}}),
        m.llm_config("base", router=router, prefill={"labels": {"a": "b"}}),
        m.pool("code") | {"status": {"parents": parents}},
        m.route("code", parent="lab/inner", rule_name="v1") | {"status": {"parents": parents}},
        *(
            m.deployment("code-epp", 9002, args=["--pool-name", "code"]),
            m.service("code-epp", 9002),
        ),
        *(m.destination_rule("code-epp"), m.private_gateway(), m.gateway_class()),
    ]


def iter_paths(value, path=()):
    items = enumerate(value) if isinstance(value, list) else ()
    for key, item in value.items() if isinstance(value, dict) else items:
        yield (*path, key)
        yield from iter_paths(item, (*path, key))


@pytest.mark.slow
def test_any_value_in_any_field_is_survived():
    objects = build_objects()
    paths, chance = [path for path in iter_paths(objects) if path[1:]], random.Random(0)
    for _ in range(EXAMPLES):
        path, value, command = (chance.choice(item) for item in (paths, VALUES, COMMANDS))
        broken = edit(objects, {path: copy.deepcopy(value)})
        done = offline([model_manifests.config(), m.keys(), *broken], *command)
        assert "error: unexpected" not in done.err, (path, value, command)
