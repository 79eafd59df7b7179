"""For random edits of a service, all commands report the same hosts, tags, shares and models."""

import json
import random
import re
from urllib.parse import urlsplit

import pytest
import yaml

from ingressctl.api.annotations.keys import ALLOW_EDIT
from tests import builders, tiers
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions import recordings
from tests.unit.plan.installation.objects import MODEL

SETUPS = [
    "--setup=kserve",
    "--setup=beside --provider=istio",
    "--setup=beside --provider=gateway_api",
    "--setup=ingressctl --provider=istio",
    "--setup=ingressctl --provider=envoy",
    "--setup=ingressctl --provider=contour",
    "--provider=ingress",
]


def build_service(rng, mode):
    def choose_model():
        return {"modelFormat": {"name": "sklearn"}, "storageUri": f"s3://m/{rng.randrange(3)}"}

    annotations = {"serving.kserve.io/deploymentMode": mode}
    if rng.random() < 0.7:
        annotations["serving.kserve.io/enable-tag-routing"] = "true"
    spec = {"predictor": {"model": choose_model()}}
    if mode == "Standard":
        spec["canary"] = [
            {
                "trafficPercent": rng.choice([0, 10, 40]),
                "predictor": {"name": name, "model": choose_model()},
            }
            for name in rng.sample(["blue", "green"], rng.randrange(3))
        ]
    elif rng.random() < 0.7:
        spec["predictor"]["canaryTrafficPercent"] = rng.choice([0, 10, 40])
    metadata = {"name": "m", "namespace": "ns", "annotations": annotations}
    return {**MODEL, "metadata": metadata, "spec": spec}


def summarize(entries):
    """Map each backend that gets traffic to its percentage and its model."""
    shares = {}
    for backend, percent, model in entries:
        name = re.split("[.:]", backend)[0]
        if percent:
            known = None if model == "<unknown>" else model
            shares[name] = (shares.get(name, (0,))[0] + round(percent), known)
    return shares


def iter_leaves(attempt, percent=100):
    for item in attempt.get("backends") or ():
        if item.get("then"):
            yield from iter_leaves(item["then"], percent * item["share"])
        else:
            yield item["backend"], percent * item["share"], item.get("model")


class Commands:
    """Runs commands on the same input."""

    def __init__(self, *flags):
        self.flags = flags

    def read(self, *words, output="json"):
        result = run(*words, "-o", output, *self.flags)
        assert result.code in (0, 1), result.err
        return json.loads(result.out)

    def explain(self, url, headers=()):
        flags = (f"--header={name}: {value}" for name, value in dict(headers).items())
        attempts = self.read("explain", url, *flags)["attempts"]
        return summarize(leaf for attempt in attempts[:1] for leaf in iter_leaves(attempt))


def assert_agreement(commands):
    described, status = commands.read("describe", "m"), commands.read("canary", "isvc", "m")
    shares = [share for split in described["splits"] for share in split["shares"]]
    split = summarize((item["backend"], item["served"], item["model"]) for item in shares)
    variants = status["variants"]
    assert split == summarize(
        (item["backend"], item["configured"], item["model"]) for item in variants
    )

    listed = run("get", "routes", "--no-headers", "-owide", *commands.flags)
    rows = [re.split(" {3,}", line) for line in listed.out.splitlines()]
    assert described["tags"] == status["tags"]
    assert [tag["command"] for tag in status["tags"]] == re.findall("curl .*", listed.err)
    for tag in status["tags"]:
        if not tag["clusterLocal"]:
            (variant,) = (item for item in variants if item["name"] == tag["tag"])
            expected = {variant["backend"]: (100, variant["model"])}
            assert commands.explain(tag["url"], tag["headers"]) == expected, tag

    for item in described["urls"]:
        if ".svc." in item["url"] or item["for"] not in ("", "predictor"):
            continue
        assert commands.explain(item["url"]) == (split if item["routed"] else {}), item
        own = [row for row in rows if row[0] == urlsplit(item["url"]).hostname]
        assert bool(own) == item["routed"]
        # In Knative mode, only the component's host has the split. The main host forwards to it.
        if own and item["for"] == "predictor":
            default = [row for row in own if row[1] == own[-1][1]]
            assert summarize((row[2], float(row[3]), row[-1]) for row in default) == split

    for group in commands.read("preview", output="traffic-json")["groups"]:
        for change in group["changes"]:
            if change.get("visibility") != "public":
                continue
            after = change["after"] or {"backends": {}}
            models = after.get("models", {})
            predicted = summarize(
                (name, percent, models.get(name)) for name, percent in after["backends"].items()
            )
            request = change["request"]
            assert commands.explain(request["url"], request["headers"]) == predicted, change
    pattern = r"\[IC350[12]\].*"
    checked, previewed = run("check", *commands.flags), run("preview", *commands.flags)
    assert set(re.findall(pattern, checked.out)) == set(re.findall(pattern, previewed.err))


def write(path, objects):
    path.write_text(yaml.safe_dump_all(objects))
    return path


@pytest.mark.parametrize("seed", tiers.sample(range(42)))
def test_commands_agree_on_manifests(seed, tmp_path):
    rng = random.Random(seed)
    mode = ("Knative", "Standard")[seed % 2]
    old, new = build_service(rng, mode), build_service(rng, mode)
    config = builders.config("Standard")
    other = builders.config("Standard", ingressDomain="example.org")
    cases = [
        ([], [new]),
        ([old], [old]),
        ([old], [config]),
        ([old], [other]),
        *[([old], [new])] * 3,
    ]
    before, after = rng.choice(cases)
    base = write(tmp_path / "before.yaml", [config, *before])
    edit = write(tmp_path / "after.yaml", after)
    flags = ("-f", edit, "--against", base, *SETUPS[seed % len(SETUPS)].split())
    if consent := re.search(rf"{ALLOW_EDIT}:\s+(\S+)", run("preview", *flags).err):
        new["metadata"].setdefault("annotations", {})[ALLOW_EDIT] = consent[1]
        write(tmp_path / "after.yaml", after)
    assert_agreement(Commands(*flags))


RECORDED = ("as/02", "as/04", "as/06", "ak/02", "ak/04", "bs/02", "bs/04", "bk/02", "bk/04")


@pytest.mark.slow
@pytest.mark.parametrize(
    "step",
    [step for step in recordings.list_steps() if step.name.startswith(RECORDED)],
    ids=lambda step: step.name,
)
def test_commands_agree_on_a_recorded_cluster(step, tmp_path):
    base = write(tmp_path / "dump.yaml", [*step.build_configuration(), *step.read_before()])
    edit = write(tmp_path / "edit.yaml", step.read_manifests())
    assert_agreement(Commands("-f", edit, "--against", base))
