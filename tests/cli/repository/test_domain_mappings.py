"""A pull request is judged by what it does to a DomainMapping, its target and its claim."""

from pathlib import Path

import pytest

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.repository.files import ALL, commit, ksvc, obj, write

CHANGE = (*ALL, "--against", "git:HEAD")


def mapping(target):
    ref = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": target}
    return obj(
        "serving.knative.dev/v1beta1", "DomainMapping", "shop.test", "lab", spec={"ref": ref}
    )


@pytest.fixture
def deployed():
    data = {"autocreate-cluster-domain-claims": "true"}
    write(
        {
            "network.yaml": obj("v1", "ConfigMap", "config-network", "knative-serving", data=data),
            "shop.yaml": ksvc("shop", "lab"),
            "mapping.yaml": mapping("shop"),
        }
    )
    commit()


def test_an_automatic_claim_is_removed_only_with_its_mapping(deployed):
    done = run("preview", *CHANGE, "--prune")
    assert done.code == 0, done.out
    assert "that the input lacks" not in run("preview", *CHANGE).err
    Path("mapping.yaml").unlink()
    assert "removed ClusterDomainClaim shop.test" in run("preview", *CHANGE, "--prune").out


def test_deleting_the_target_is_reported_once(deployed):
    Path("shop.yaml").unlink()
    assert run("check", *CHANGE, "--prune").out.count("spec.ref: ") == 1


@pytest.mark.parametrize(
    ("target", "code"), tiers.sample([("shop", 0), ("shoop", 1), ("elsewhere", 0)])
)
def test_only_a_misspelled_target_counts_as_missing(deployed, target, code):
    write({"mapping.yaml": mapping(target)})
    done = run("check", *CHANGE, "--prune", "--fail-on", "warning")
    assert (done.code, done.out.count("IC3307")) == (code, code), done.out
