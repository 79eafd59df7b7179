"""A setting of Flux, Argo CD or Helm is either evaluated, or keeps a change from passing."""

import json

import pytest

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage.charts import MODEL, ROLE, application, chart, release
from tests.cli.coverage.repository import GATE, list_unchecked
from tests.cli.repository.files import commit, list_hosts, obj, write

pytestmark = pytest.mark.usefixtures("helm")

EXTRA = "charts/oak/templates/extra.yaml"
ROUTE = """apiVersion: route.openshift.io/v1
kind: Route
metadata: {name: front}
spec: {host: HOST.example.org, to: {kind: Service, name: app}}
"""


def model(name):
    return MODEL.replace("{{ .Values.name | default .Release.Name }}", name)


def guard(condition, text):
    return "{{- if " + condition + " }}\n" + text + "{{- end }}\n"


def application_set(generator, **helm):
    template = {"metadata": {"name": "app"}, "spec": application(**helm)["spec"]}
    spec = {"generators": [generator], "template": template}
    return obj("argoproj.io/v1alpha1", "ApplicationSet", "set", "argocd", spec=spec)


def kustomization(**spec):
    spec |= {"path": "models", "sourceRef": {"kind": "GitRepository", "name": "own"}}
    return obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "models", "lab", spec=spec)


def remote_chart(**helm):
    source = {"repoURL": "https://charts.example", "chart": "kserve-models", "helm": helm}
    spec = {"sources": [source, {"ref": "values"}], "destination": {"namespace": "lab"}}
    return obj("argoproj.io/v1alpha1", "Application", "app", "argocd", spec=spec)


def with_foreign_values(**helm):
    app = application(valueFiles=["$values/prod.yaml"], ignoreMissingValueFiles=True, **helm)
    other = {"repoURL": "https://git.example/acme/values", "ref": "values"}
    app["spec"]["sources"] = [app["spec"].pop("source"), other]
    return app


def values(text):
    return obj("v1", "ConfigMap", "own", "lab", data={"values.yaml": text})


EDITS = {
    "values of another repository": lambda text: {
        "app.yaml": with_foreign_values(valuesObject={"note": text})
    },
    "ConfigMap that another path patches": lambda text: {
        "app.yaml": release(valuesFrom=[{"kind": "ConfigMap", "name": "own"}]),
        "settings/own.yaml": values("name: elm"),
        "settings/kustomization.yaml": {
            "resources": ["own.yaml"],
            "patches": [{"patch": json.dumps(values(f"name: {text}"))}],
        },
    },
    "route for another platform": lambda text: {
        "app.yaml": application(),
        EXTRA: guard(
            '.Capabilities.APIVersions.Has "route.openshift.io/v1"', ROUTE.replace("HOST", text)
        ),
    },
    "helm.future": lambda text: {"app.yaml": application(future=text)},
    "kustomization.future": lambda text: {
        "app.yaml": kustomization(future=text),
        "models/elm.yaml": model("elm"),
    },
    "patchesJson6902": lambda text: {
        "app.yaml": release(postRenderers=[{"kustomize": {"patchesJson6902": [text]}}])
    },
    "valuesFile": lambda text: {"app.yaml": release({"valuesFile": text})},
    "storageNamespace": lambda text: {"app.yaml": release(storageNamespace=text)},
    "values URL": lambda text: {
        "app.yaml": application(
            valueFiles=[f"https://example.org/{text}"], ignoreMissingValueFiles=True
        )
    },
    "unknown variable": lambda text: {
        "app.yaml": application(parameters=[{"name": text, "value": "$ARGOCD_APP_REVISION"}])
    },
    "cluster selector": lambda text: {
        "app.yaml": application_set({"clusters": {"selector": {"matchLabels": {"tier": text}}}})
    },
    "post selector": lambda text: {
        "app.yaml": application_set({"clusters": {}, "selector": {"matchLabels": {"tier": text}}})
    },
    "values of a cluster": lambda text: {
        "app.yaml": application_set(
            {"clusters": {}}, valueFiles=["/env/{{name}}.yaml"], ignoreMissingValueFiles=True
        ),
        "env/eu.yaml": {"name": text},
    },
    "pattern for a remote chart": lambda text: {
        "app.yaml": remote_chart(valueFiles=["$values/env/*.yaml"]),
        "env/eu.yaml": {"name": text},
    },
    "values in a Secret": lambda text: {
        "app.yaml": release(valuesFrom=[{"kind": "Secret", "name": "own"}]),
        "own.yaml": obj("v1", "Secret", "own", "lab", stringData={"values.yaml": f"name: {text}"}),
    },
    "variable in a Secret": lambda text: {
        "app.yaml": kustomization(
            postBuild={"substituteFrom": [{"kind": "Secret", "name": "own"}]}
        ),
        "own.yaml": obj("v1", "Secret", "own", "lab", stringData={"NAME": text}),
        "models/elm.yaml": model("${NAME}"),
    },
    "contested targetPath": lambda text: {
        "app.yaml": release(
            values={"name": text},
            valuesFrom=[{"kind": "ConfigMap", "name": "own", "targetPath": "name"}],
        ),
        "own.yaml": values("elm"),
    },
}


@pytest.mark.parametrize("edit", tiers.sample(EDITS.values(), 3), ids=EDITS)
def test_an_edit_that_is_not_evaluated_is_reported(edit):
    write(chart() | edit("ash"))
    commit()
    write({"role.yaml": ROLE})
    assert run("check", *GATE).code == 0
    write(edit("yew"))
    assert list_unchecked()


@pytest.mark.parametrize(
    ("condition", "cause"),
    tiers.sample(
        [
            ('.Capabilities.APIVersions.Has "example.org/v1"', "the API example.org/v1"),
            ('not (.Capabilities.APIVersions.Has "networking.istio.io/v1")', "networking.istio.io"),
            (".Capabilities.APIVersions.Has .Values.name", ".Capabilities"),
            ('semverCompare ">=1.90-0" .Capabilities.KubeVersion.Version', "KubeVersion"),
            (".Release.IsUpgrade", ".Release.IsUpgrade"),
            ('include "exists" .', "lookup"),
        ],
        2,
    ),
)
def test_a_model_that_depends_on_the_cluster_is_not_checked(condition, cause):
    helper = '{{ define "exists" }}{{ if lookup "v1" "Secret" "lab" "a" }}yes{{ end }}{{ end }}'
    write(chart() | {"app.yaml": application(), "charts/oak/templates/_helpers.tpl": helper})
    write({EXTRA: guard(condition, model("ash"))})
    commit()
    write({EXTRA: guard(condition, model("yew"))})
    (message,) = list_unchecked()
    assert cause in message


@pytest.mark.slow
@pytest.mark.parametrize(
    "template",
    [
        guard('.Capabilities.APIVersions.Has "example.org/v1"', model("ash")),
        guard('lookup "v1" "Secret" "lab" "a"', "apiVersion: v1\nkind: Secret\n"),
    ],
    ids=["API", "lookup"],
)
def test_a_question_about_the_cluster_does_not_affect_other_objects(template):
    write(chart() | {"app.yaml": application(), EXTRA: template})
    commit()
    write(chart(template=MODEL.replace("oak:1", "oak:2")))
    assert run("check", *GATE).code == 0


@pytest.mark.parametrize(
    ("names", "winner"),
    [
        (["/env/*.yaml"], "yew"),
        (["/env/yew.yaml", "/env/*.yaml"], "app"),
        (["/env/**/*.yaml"], "fir"),
        (["$values/env/${ARGOCD_APP_NAME}.yaml"], "app"),
    ],
)
def test_values_files_are_found_and_ordered_as_in_argo_cd(names, winner):
    write({f"env/{name}.yaml": {"name": name[-3:]} for name in ("app", "eu/fir", "yew")})
    write(chart() | {"app.yaml": application(valueFiles=names, releaseName="other")})
    assert list_hosts() == {f"{winner}.lab.example.com"}


def test_a_release_finds_its_chart_through_a_reference():
    installer = release(values={"name": "ash"}, chartRef={"kind": "HelmChart", "name": "oak"})
    spec = installer["spec"].pop("chart")["spec"]
    source = obj("source.toolkit.fluxcd.io/v1", "HelmChart", "oak", "lab", spec=spec)
    write(chart() | {"app.yaml": (installer, source)})
    assert list_hosts() == {"ash.lab.example.com"}
