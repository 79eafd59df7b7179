"""The work of a command grows in proportion to its input. Calls are counted, not timed."""

import cProfile
import json
import re
from collections import Counter
from pathlib import Path

import pytest

import ingressctl
from tests import builders, large_inputs, tiers
from tests.builders import inference_service
from tests.cli import cli_runner

SIZE = 12
SOURCE = str(Path(ingressctl.__file__).parent)
SERVING = "serving.knative.dev/v1"


def build(api_version, kind, name, spec):
    metadata = {"name": name, "namespace": "team"}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


def build_model(name):
    spec = {"predictor": {"containers": [{"name": "kserve-container", "image": "model:1"}]}}
    yield inference_service(spec, name=name, namespace="team")
    yield build("v1", "Service", f"{name}-other", {"ports": [{"port": 80}]})


def build_knative_service(name):
    yield build(SERVING, "Service", name, {"template": {"spec": {"containers": [{"image": "a"}]}}})
    domain, target = f"{name}.example.org", {"apiVersion": SERVING, "kind": "Service", "name": name}
    yield build("serving.knative.dev/v1beta1", "DomainMapping", domain, {"ref": target})
    yield {
        "apiVersion": "networking.internal.knative.dev/v1alpha1",
        "kind": "ClusterDomainClaim",
        "metadata": {"name": domain},
        "spec": {"namespace": "team"},
    }


def count_calls(arguments, objects):
    manifests = "".join(f"---\n{json.dumps(obj)}\n" for obj in objects).encode()
    with cProfile.Profile() as profile:
        result = cli_runner.run(*arguments, "-f", "-", "--against", "none", stdin=manifests)
    assert result.code in (0, 1), result.err
    return Counter(
        {
            entry.code: entry.callcount
            for entry in profile.getstats()
            if getattr(entry.code, "co_filename", "").startswith(SOURCE)
        }
    )


@pytest.mark.parametrize(
    ("mode", "build_objects", "flags"),
    tiers.sample(
        [
            ("Standard", build_model, ("--provider", "gateway_api")),
            ("Knative", build_model, ()),
            ("Knative", build_knative_service, ()),
            ("Knative", build_knative_service, ("--knative-serving",)),
        ]
    ),
)
def test_no_function_of_preview_is_called_once_per_pair_of_objects(mode, build_objects, flags):
    def count(size):
        objects = (obj for number in range(size) for obj in build_objects(f"m{number:02}"))
        return count_calls(("preview", *flags), (builders.config(mode), *objects))

    count(2 * SIZE)  # fills the process-wide caches
    small, large = count(SIZE), count(2 * SIZE)
    assert small
    assert not [code for code in large if large[code] > 3 * small[code] + 4 * SIZE]


def count_all_calls(arguments):
    with cProfile.Profile() as profile:
        result = cli_runner.run(*arguments)
    assert result.code in (0, 1), result.err
    return sum(entry.callcount for entry in profile.getstats())


@pytest.mark.parametrize(
    "shape",
    tiers.sample([shape for shape in large_inputs.SHAPES if shape not in large_inputs.POLICIES]),
)
def test_a_shared_host_or_a_long_diff_costs_no_more_per_item_when_it_grows(tmp_path, shape):
    size = 200 if shape == "lines" else 30
    count_all_calls(large_inputs.write_change(tmp_path, shape, 2))  # imports the modules
    idle, small, large = (
        count_all_calls(large_inputs.write_change(tmp_path, shape, item))
        for item in (1, size, 4 * size)
    )
    assert large - idle < 4.5 * (small - idle)


@pytest.mark.parametrize("shape", tiers.sample(list(large_inputs.POLICIES)))
def test_another_policy_costs_no_more_beside_more_services(shape):
    build_policy = large_inputs.POLICIES[shape]

    def count(services, others):
        objects = large_inputs.build_policies(build_policy, services, 1)
        objects += map(build_policy, range(SIZE, SIZE + others))
        return count_calls(("check", "--setup", "ingressctl"), objects).total()

    def count_added(services):
        count(services, 50)  # fills the process-wide caches
        return count(services, 50) - count(services, 10)

    assert count_added(6) < 1.02 * count_added(2)


@pytest.mark.parametrize("command", ["check", "preview"])
def test_an_unchanged_environment_is_not_simulated(command, tmp_path):
    arguments = [
        command,
        *large_inputs.write_environments(tmp_path, count=3, edited=1, models=1)[1:],
    ]
    output = cli_runner.run(*arguments).out
    assert re.findall(r"(e\d)\n.*unchanged, so it was not simulated", output) == ["e1", "e2"]
    assert ("in 3 environments" if command == "check" else "1 to change") in output
    assert "not simulated" not in cli_runner.run(*arguments, "--show-all").out
