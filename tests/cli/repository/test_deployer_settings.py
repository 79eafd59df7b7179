"""A deployer's settings are either applied, or its objects are reported as unknown."""

import json
import os

import pytest

from ingressctl.plan.manifests.variables import Substitution
from ingressctl.plan.repository import path_patterns
from tests.cli.cli_runner import run
from tests.cli.repository.files import (
    ALL,
    commit,
    flux,
    ksvc,
    list_hosts,
    needs_kustomize,
    obj,
    write,
)

GATE = ("check", *ALL, "--against", "git:HEAD", "--prune", "--fail-on", "warning")


def argo(path, **source):
    spec = {"source": {"path": path, **source}, "destination": {"namespace": "lab"}}
    return obj("argoproj.io/v1alpha1", "Application", "apps", "argocd", spec=spec)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("${V: -2}", "cd"),
        ("${V^}", "Ab.b.cd"),
        ("${V#*.}", "b.cd"),
        ("${V%%.*}", "ab"),
        ("${V/#ab/x}", "x.b.cd"),
        ("n${#V}", "n7"),
        ("${U:=${V}}", "ab.b.cd"),
    ],
)
def test_string_functions(text, expected):
    assert Substitution({"V": "ab.b.cd"}).apply(text) == expected


def test_the_last_ignore_rule_wins():
    rules = tuple(path_patterns.parse_ignore_rules("/*\n!/apps/\nold/\n"))
    paths = ("apps/a.yaml", "apps/old/a.yaml", "docs/a.yaml")
    assert [path_patterns.is_ignored(path, rules) for path in paths] == [False, True, True]


def test_flux_without_a_path_reads_the_root_except_ignored_files():
    write({"ks.yaml": flux("all", "", targetNamespace="lab"), "apps/oak.yaml": ksvc()})
    write({"apps/elm.yaml": ksvc("elm"), ".sourceignore": "elm.yaml\n"})
    assert list_hosts() == {"oak.lab.example.com"}


def test_a_list_generator_with_go_templates():
    template = {"spec": {"source": {"path": "apps"}, "destination": {"namespace": "{{ .team }}"}}}
    generators = [{"list": {"elements": [{"team": "a"}, {"team": "b"}]}}]
    spec = {"goTemplate": True, "generators": generators, "template": template}
    write({"set.yaml": obj("argoproj.io/v1alpha1", "ApplicationSet", "s", "argocd", spec=spec)})
    write({"apps/oak.yaml": ksvc()})
    assert list_hosts() == {"oak.a.example.com", "oak.b.example.com"}


def test_a_removal_by_exclusion_fails_the_gate():
    write({"app.yaml": argo("apps"), "apps/oak.yaml": ksvc()})
    commit()
    write({"apps/.argocd-source.yaml": {"directory": {"exclude": "{oak,elm}.yaml"}}})
    assert "IC3501" in run(*GATE).out


def test_a_change_to_unknown_objects_fails_the_gate():
    write({"app.yaml": argo("apps", plugin={"name": "vault"}), "apps/oak.yaml": ksvc()})
    commit()
    done = run(*GATE, "--show-all")
    assert (done.code, "objects are unknown" in done.err) == (0, True)
    write({"apps/oak.yaml": ksvc("elm")})
    assert "IC1701" in run(*GATE).out


def test_an_undefined_variable_in_an_argument_is_a_finding():
    service = ksvc(namespace="lab")
    service["spec"]["template"]["spec"]["containers"][0]["args"] = ["${HOME}"]
    write(
        {"ks.yaml": flux("a", "apps", postBuild={"substitute": {"A": "b"}}), "apps/a.yaml": service}
    )
    assert "IC1702" in run("check", *ALL).out


@needs_kustomize
def test_a_json_patch_sets_the_domain_of_a_remote_base():
    patch = json.dumps([{"op": "add", "path": "/data/corp.test", "value": ""}])
    patches = [{"patch": patch, "target": {"kind": "ConfigMap", "name": "config-domain"}}]
    content = {"resources": ["https://example.invalid/serving.yaml"], "patches": patches}
    write({"knative/kustomization.yaml": content, "oak.yaml": ksvc(namespace="lab")})
    assert list_hosts() == {"oak.lab.corp.test"}


def test_only_related_kustomizations_are_built_and_without_a_kubeconfig(tmp_path, monkeypatch):
    program, log = tmp_path / "bin/kustomize", tmp_path / "log"
    write({program: f'#!/bin/sh\necho "${{2##*/}} $KUBECONFIG" >>{log}\n'})
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")
    write({"oak.yaml": ksvc(namespace="lab")})
    for name in ("db", "oak-predictor"):
        write({f"{name}/s.yaml": obj("v1", "Service", name)})
        write({f"{name}/kustomization.yaml": {"resources": ["s.yaml"], "nameSuffix": "-x"}})
    assert run("check", *ALL).code == 0
    assert log.read_text() == f"oak-predictor {os.devnull}\n"


def test_an_invalid_object_does_not_stop_the_trace_of_another():
    write(
        {
            "oak.yaml": ksvc(namespace="lab"),
            "elm.yaml": ksvc("elm", "lab", traffic=[{"percent": 7}]),
        }
    )
    done = run("explain", "http://oak.lab.example.com/", *ALL)
    assert (done.code, "lab/elm" in done.err) == (0, True)
    assert run("explain", "http://elm.lab.example.com/", *ALL).code == 2


LOCAL_LABEL = "networking.knative.dev/visibility"
POINTER = "/metadata/labels/networking.knative.dev~1visibility"
RESPECT = {"syncOptions": ["RespectIgnoreDifferences=true"]}


def argo_ignoring(sync_policy, **rule):
    application = argo("apps")
    rules = [{"group": "serving.knative.dev", "kind": "Service", **rule}]
    application["spec"] |= {"ignoreDifferences": rules, "syncPolicy": sync_policy}
    return application


def flux_ignoring(**target):
    return flux(
        "all", "apps", targetNamespace="lab", ignore=[{"paths": [POINTER], "target": target}]
    )


@pytest.mark.parametrize(
    ("deployer", "is_ignored"),
    [
        (flux_ignoring(), True),
        (flux_ignoring(kind="Serv.*", name="oak", namespace="lab"), True),
        (flux_ignoring(name="oa"), False),
        (flux_ignoring(labelSelector="team=a"), False),
        (flux_ignoring(name="("), False),
        (argo_ignoring(RESPECT, jsonPointers=[POINTER]), True),
        (argo_ignoring(RESPECT, jqPathExpressions=[f'.metadata.labels["{LOCAL_LABEL}"]']), True),
        (argo_ignoring(RESPECT, jsonPointers=[POINTER], name="elm"), False),
        (argo_ignoring({}, jsonPointers=[POINTER]), False),
    ],
)
def test_an_edit_of_an_ignored_field_changes_no_route(deployer, is_ignored):
    write({"deployer.yaml": deployer, "apps/oak.yaml": ksvc()})
    commit()
    private = ksvc()
    private["metadata"]["labels"] = {LOCAL_LABEL: "cluster-local"}
    write({"apps/oak.yaml": private})
    result = run(*GATE)
    output = result.out + result.err
    assert (f"ignores {POINTER}" in output) == is_ignored
    assert ("oak.lab.example.com" in output) != is_ignored


def test_another_tag_prefix_is_not_checked():
    write({"app.yaml": argo("apps", tagPrefix="a/"), "apps/oak.yaml": ksvc()})
    commit()
    write({"app.yaml": argo("apps", tagPrefix="b/")})
    assert "IC1701" in run(*GATE).out
