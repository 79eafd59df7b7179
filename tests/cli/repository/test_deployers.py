"""Flux and Argo CD decide the namespace, the patches and the variables of a path."""

import json

import pytest

from tests.cli.cli_runner import run
from tests.cli.repository.files import (
    ALL,
    commit,
    domain,
    flux,
    ksvc,
    list_hosts,
    needs_kustomize,
    obj,
    write,
)


def test_flux_sets_the_namespace_and_the_variables():
    settings = {
        "substitute": {"APP": "oak"},
        "substituteFrom": [{"kind": "ConfigMap", "name": "s"}],
    }
    write(
        {
            "cluster/self.yaml": flux("flux-system", "./cluster"),
            "cluster/oak.yaml": flux(
                "oak", "./apps/oak", targetNamespace="lab", postBuild=settings
            ),
            "cluster/knative.yaml": flux("knative", "./knative", postBuild=settings),
            "cluster/other.yaml": flux("other-repository", "./deploy", targetNamespace="x"),
            "cluster/settings.yaml": obj("v1", "ConfigMap", "s", data={"DOMAIN": "corp.test"}),
            "apps/oak/oak.yaml": ksvc("${APP}-${SIZE:=small}"),
            "apps/oak/notes.yaml": {"owner": "someone"},
            "knative/kustomization.yaml": {"resources": ["domain.yaml"]},
            "knative/domain.yaml": domain("${DOMAIN}"),
        }
    )
    assert list_hosts() == list_hosts("-f", "cluster", "-R") == {"oak-small.lab.corp.test"}
    commit()
    write({"cluster/settings.yaml": obj("v1", "ConfigMap", "s", data={"DOMAIN": "new.test"})})
    assert "IC3501" in run("check", "-f", "cluster", "-R", "--against", "git:HEAD").out


@needs_kustomize
def test_a_parent_patches_its_children_and_a_secret_variable_gets_a_placeholder():
    child = flux(
        "any", "./knative", postBuild={"substituteFrom": [{"kind": "Secret", "name": "s"}]}
    )
    del child["spec"]["path"]
    patch = {"patch": json.dumps(child), "target": {"kind": "Kustomization"}}
    write(
        {
            "cluster/apps.yaml": flux("apps", "./apps", patches=[patch]),
            "apps/lab/kustomization.yaml": {"resources": ["oak/ks.yaml"]},
            "apps/lab/oak/ks.yaml": flux("oak", "./apps/lab/oak/app"),
            "apps/lab/oak/app/oak.yaml": (ksvc(namespace="lab"), domain("${SECRET_ZONE}.org")),
        }
    )
    assert list_hosts() == {"oak.lab.secret-zone.org"}
    assert "assuming SECRET_ZONE=secret-zone" in run("check", *ALL).err


def test_argo_cd_sets_only_a_missing_namespace():
    spec = {"source": {"path": "models"}, "destination": {"namespace": "lab"}}
    application = obj("argoproj.io/v1alpha1", "Application", "models", "argocd", spec=spec)
    write({"argocd/models.yaml": application, "models/m.yaml": (ksvc(), ksvc("elm", "own"))})
    assert list_hosts() == {"oak.lab.example.com", "elm.own.example.com"}


def test_deployers_that_deploy_each_other_end():
    write(
        {
            "a/a.yaml": (flux("a", "./b"), ksvc("elm", "lab")),
            "b/b.yaml": (flux("b", "./a"), ksvc("oak", "lab")),
        }
    )
    assert list_hosts() == {"elm.lab.example.com", "oak.lab.example.com"}
    assert "IC1502" not in run("check", *ALL).out


@pytest.mark.slow
@pytest.mark.parametrize("prefix", ["", "config-"])
def test_a_domain_change_in_the_operator_fails_the_gate(prefix):
    def write_operator(config):
        version = "operator.knative.dev/v1beta1"
        serving = obj(
            version, "KnativeServing", "serving", "knative-serving", spec={"config": config}
        )
        write({"knative.yaml": serving, "oak.yaml": ksvc(namespace="lab")})

    write_operator({f"{prefix}domain": {"corp.test": ""}})
    commit()
    gate = ("check", *ALL, "--against", "git:HEAD", "--fail-on", "warning")
    assert run(*gate).code == 0
    for config in ({f"{prefix}domain": {"new.test": ""}}, {}):
        write_operator(config)
        done = run(*gate)
        assert (done.code, "oak.lab.corp.test" in done.out) == (1, True)


def test_a_followed_deployer_is_not_called_ignored_and_a_misspelled_path_is_reported():
    paths = {"oak": "./apps/oak", "typo": "./apps/oka", "foreign": "./deploy/prod"}
    write({f"cluster/{name}.yaml": flux(name, path) for name, path in paths.items()})
    write({"apps/oak/oak.yaml": ksvc(namespace="lab")})
    done = run("check", *ALL)
    assert "cluster/typo.yaml:1) the path ./apps/oka is not in the repository" in done.out
    assert done.out.count("IC1760") == 1
    assert "is not evaluated" not in done.err
    assert "is not evaluated" in run("check", "-f", "cluster").err


@pytest.mark.parametrize(
    ("placeholder", "annotations", "is_reported"),
    [
        ("${canary}", {}, True),
        ("$${canary}", {}, False),
        ("${canary}", {"kustomize.toolkit.fluxcd.io/substitute": "disabled"}, False),
    ],
)
def test_flux_would_erase_a_rollout_placeholder(placeholder, annotations, is_reported):
    gate = {"name": "up", "min": 1, "query": f'up{{service="{placeholder}"}}'}
    plan = json.dumps({"steps": [{"weight": 100}], "gates": [gate]})
    spec = {"predictor": {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://a/b"}}}
    model = obj("serving.kserve.io/v1beta1", "InferenceService", "oak", "lab", spec=spec)
    model["metadata"]["annotations"] = {"ingressctl.dev/rollout": plan, **annotations}
    deployer = flux("apps", "./apps", postBuild={"substitute": {"A": "b"}})
    write({"cluster/apps.yaml": deployer, "apps/oak.yaml": model})
    done = run("check", *ALL)
    assert "IC1130" not in done.out
    assert ("write $${canary}" in done.err) == is_reported


@needs_kustomize
def test_a_failed_build_names_only_the_overlay_and_the_cause():
    patch = json.dumps([{"op": "add", "path": "/spec/typo/x", "value": 1}])
    overlay = {"resources": ["oak.yaml"], "patches": [{"patch": patch, "target": {"name": "oak"}}]}
    write({"cluster/apps.yaml": flux("apps", "./apps")})
    write({"apps/oak.yaml": ksvc(), "apps/kustomization.yaml": overlay})
    done = run("check", *ALL)
    assert done.code == 2
    assert "/apps: add operation does not apply" in done.err
    assert '"/spec/typo/x"' in done.err
    assert "accumulat" not in done.err
    assert "command failed" not in done.err


def test_environments_do_not_repeat_a_notice():
    write(
        {
            f"{name}/oak.yaml": (ksvc(namespace="lab"), domain(f"{name}.test"))
            for name in ("prod", "staging")
        }
    )
    done = run("check", *ALL)
    assert done.out.count("Environment ") == 2
    assert done.err.count("simulating Knative Serving") == 1
