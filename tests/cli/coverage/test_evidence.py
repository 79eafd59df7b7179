"""The gate doubts only what an edit can reach, and assumes nothing against the evidence."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from tests.cli.cli_runner import run
from tests.cli.coverage.argo_repository import (
    OPENED,
    PRIVATE,
    build_application,
    build_model,
    check,
)
from tests.cli.coverage.gate_repository import git, start
from tests.cli.repository.files import needs_kustomize, obj, write

UNCHECKED = "[IC1701]"
SECRET = obj("v1", "Secret", "wiki", stringData={"url": "https://wiki.example.com"})
CONTAINER = {"containers": [{"name": "wiki", "image": "wiki:1"}]}
DEPLOYMENT = obj("apps/v1", "Deployment", "wiki", spec={"template": {"spec": CONTAINER}})
DENY_ALL = obj("networking.k8s.io/v1", "NetworkPolicy", "deny", spec={"podSelector": {}})
UNLABEL = {"target": {"name": "oak"}, "patch": "[{op: remove, path: /metadata/labels}]"}


def build_generator(*policies, **settings):
    entries = [{"name": "p", "manifests": [{"path": path}], **settings} for path in policies]
    version = "policy.open-cluster-management.io/v1"
    return obj(version, "PolicyGenerator", "models", policies=entries)


GENERATED = {
    "app.yaml": build_application("models", "overlay"),
    "overlay/kustomization.yaml": {"generators": ["policy.yaml"]},
    "overlay/policy.yaml": build_generator("prod/"),
    "overlay/prod/kustomization.yaml": {"resources": ["../../base", "../../wiki"]},
    "base/kustomization.yaml": {"resources": ["oak.yaml"]},
    "base/oak.yaml": build_model(),
    "wiki/kustomization.yaml": {"namespace": "wiki", "resources": ["all.yaml"]},
    "wiki/all.yaml": (SECRET, DEPLOYMENT),
}


def edit(folder, **fields):
    path = f"{folder}/kustomization.yaml"
    return {path: GENERATED[path] | fields}


HARMLESS = {
    "a namespace": edit("wiki", namespace="tools"),
    "an image beside the model": edit("overlay/prod", images=[{"name": "wiki", "newTag": "2"}]),
    "a generated ConfigMap": edit("wiki", configMapGenerator=[{"name": "ui", "literals": ["a=b"]}]),
    "a base less": edit("overlay/prod", resources=["../../base"]),
    "another policy": {
        "overlay/policy.yaml": build_generator("prod/", "tokens/"),
        "overlay/tokens/wiki.yaml": SECRET,
    },
}
DOUBTFUL = {
    "the model's namespace": edit("base", namespace="other"),
    "a patch of the model": edit("overlay/prod", patches=[UNLABEL]),
    "the model's base less": edit("overlay/prod", resources=["../../wiki"]),
    "a broken build": edit("overlay/prod", resources=["../../base", "missing.yaml"]),
    "a remote base": edit("wiki", resources=["all.yaml", "https://example.com/kserve.yaml"]),
    "a NetworkPolicy": edit("wiki", namespace="lab") | {"wiki/all.yaml": DENY_ALL},
    "the model's policy": {"overlay/policy.yaml": build_generator("prod/", disabled=True)},
    "the generator's defaults": {
        "overlay/policy.yaml": build_generator("prod/") | {"policyDefaults": {"disabled": True}}
    },
}


@needs_kustomize
@pytest.mark.parametrize("name", [*HARMLESS, *DOUBTFUL])
def test_an_edit_below_a_generator_is_judged_by_its_objects(name):
    start(GENERATED)
    write((HARMLESS | DOUBTFUL)[name])
    done = check()
    expected = (1, True) if name in DOUBTFUL else (0, False)
    assert (done.code, UNCHECKED in done.out) == expected, done.out + done.err


@needs_kustomize
@pytest.mark.parametrize(("before", "after", "code"), [({}, PRIVATE, 0), (PRIVATE, {}, 1)])
def test_below_a_generator_a_label_may_close_a_model_but_not_open_it(before, after, code):
    start(GENERATED | {"base/oak.yaml": build_model(labels=before)})
    write({"base/oak.yaml": build_model(labels=after | {"team": "ml"})})
    done = check()
    assert (done.code, UNCHECKED in done.out) == (code, bool(code)), done.out + done.err


def compare(before, after, *flags):
    start({"all.yaml": before})
    write({"all.yaml": after})
    return check(inputs=("-f", ".", "-R", *flags))


INVENTED = apply_merge_patch(build_model(), {"spec": {"predictor": {"warmPool": 2}}})
FORK = obj(
    "apiextensions.k8s.io/v1",
    "CustomResourceDefinition",
    "inferenceservices.serving.kserve.io",
    spec={
        "group": "serving.kserve.io",
        "names": {"kind": "InferenceService", "plural": "inferenceservices"},
        "versions": [
            {
                "name": "v1beta1",
                "schema": {
                    "openAPIV3Schema": {
                        "properties": {
                            "spec": {
                                "properties": {
                                    "predictor": {"properties": {"warmPool": {"type": "integer"}}}
                                }
                            }
                        }
                    }
                },
            }
        ],
    },
)


@pytest.mark.parametrize(
    ("release", "others", "code"),
    [("0.19", (), 0), ("", (), 1), ("0.99", (), 1), ("0.19", (FORK,), 1)],
)
def test_a_field_that_the_stated_release_lacks_may_be_removed(release, others, code):
    flags = ("--kserve-release", release) if release else ()
    done = compare((INVENTED, *others), (build_model(), *others), *flags)
    assert (done.code, UNCHECKED in done.out) == (code, bool(code)), done.out


def test_adding_such_a_field_is_a_mistake_and_no_doubt():
    done = compare(build_model(), INVENTED, "--kserve-release", "0.19")
    assert (done.code, "[IC1120]" in done.out, UNCHECKED in done.out) == (1, True, False)


def build_runtime(name, model_format="sklearn"):
    formats = [{"name": model_format, "autoSelect": True}]
    spec = {
        "supportedModelFormats": formats,
        "containers": [{"name": "kserve-container", "image": "server:1"}],
    }
    return obj("serving.kserve.io/v1alpha1", "ClusterServingRuntime", name, spec=spec)


CHART = obj(
    "helm.toolkit.fluxcd.io/v2",
    "HelmRelease",
    "db",
    "lab",
    spec={"chart": {"spec": {"chart": "db"}}},
)


@pytest.mark.parametrize("others", [(), (CHART,)], ids=["alone", "beside a chart"])
@pytest.mark.parametrize("name", ["kserve-sklearnserver", "own-server"])
def test_a_deleted_runtime_is_not_assumed(name, others):
    kept = (build_model(), *others)
    done = compare(
        (*kept, build_runtime(name), build_runtime("spare", "onnx")), (*kept, build_runtime(name))
    )
    assert done.code == 0, done.out
    write({"all.yaml": (*kept, build_runtime("successor"))})
    assert check().code == 0
    write({"all.yaml": kept})
    assert check().code == 1


OLD_URL = "https://git.example.com/ml/old-name.git"
APPLICATION_SET = obj(
    "argoproj.io/v1alpha1",
    "ApplicationSet",
    "teams",
    "argocd",
    spec={
        "generators": [{"git": {"repoURL": OLD_URL, "directories": [{"path": "teams/*"}]}}],
        "template": {
            "metadata": {"name": "{{path.basename}}"},
            "spec": build_application("", "{{path}}", OLD_URL)["spec"],
        },
    },
)
RENAMED = {
    "an Application": {"apps/a.yaml": build_application("a", "teams/a", OLD_URL)},
    "an ApplicationSet": {"apps/a.yaml": APPLICATION_SET},
    "an Application of Applications": {
        "apps/a.yaml": build_application("all", "nested", OLD_URL),
        "nested/a.yaml": build_application("a", "teams/a", OLD_URL),
    },
}


def start_renamed(files):
    root = {"apps/root.yaml": build_application("apps"), "teams/a/oak.yaml": build_model()}
    start(root | {"apps/b.yaml": build_application("b"), "b/elm.yaml": build_model("elm")} | files)
    git("remote", "add", "origin", "https://git.example.com/ml/serving.git")


@pytest.mark.parametrize("deployer", RENAMED)
def test_a_former_url_still_deploys_its_folder(deployer):
    start_renamed(RENAMED[deployer])
    write({"teams/a/fir.yaml": build_model("fir")})
    assert check().code == 0
    write({"teams/a/oak.yaml": build_model(labels={})})
    done = check()
    assert (done.code, OPENED in done.out) == (1, True), done.out + done.err


def test_the_url_may_be_corrected_but_not_pointed_elsewhere():
    start_renamed(RENAMED["an Application"])
    write({"apps/a.yaml": build_application("a", "teams/a")})
    assert check().code == 0
    write({"apps/b.yaml": build_application("b", url="https://git.example.com/other/b.git")})
    assert check().code == 1


HOST = "oak-predictor.lab.svc.cluster.local"
UNREAD = {
    "TCPRoute": obj(
        "gateway.networking.k8s.io/v1alpha2",
        "TCPRoute",
        "in",
        "lab",
        spec={"rules": [{"backendRefs": [{"name": "oak-predictor", "port": 80}]}]},
    ),
    "Mapping": obj(
        "getambassador.io/v3alpha1", "Mapping", "in", "edge", spec={"service": "oak.lab"}
    ),
    "Backend": obj(
        "gateway.envoyproxy.io/v1alpha1",
        "Backend",
        "in",
        "lab",
        spec={"endpoints": [{"fqdn": {"hostname": HOST, "port": 80}}]},
    ),
    "ConfigMap": obj("v1", "ConfigMap", "in", "edge", data={"conf": f"proxy_pass http://{HOST};"}),
}


@pytest.mark.parametrize("kind", UNREAD)
def test_a_model_behind_an_unread_route_is_not_called_unreachable(kind):
    write({"all.yaml": (build_model(), build_model("elm"), UNREAD[kind])})
    flags = ("-n", "lab", "-f", "all.yaml", "--against", "none", "--setup", "kserve")
    text = run("describe", "isvc/oak", *flags).out
    assert f"not checked: {kind} " in text
    assert "not reachable" not in text
    assert "not reachable" in run("describe", "isvc/elm", *flags).out
