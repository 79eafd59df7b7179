"""The commands on a cluster with newer CRDs and feature flags than the defaults."""

import yaml

from tests.cli.cli_runner import run
from tests.cli.knative_cluster import MAPPING, UPDATED, cluster, files  # noqa: F401
from tests.cli.repository.knative_releases import controller

# ruff: noqa: F811

RULE = """\
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: store, namespace: demo}
spec:
  host: store.example.com
  trafficPolicy: {tls: {mode: SIMPLE, credentialNames: store}}
"""
CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: destinationrules.networking.istio.io}
spec:
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              trafficPolicy: {properties: {tls: {properties: {credentialNames: {type: string}}}}}
"""
DIRECT = """\
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-features, namespace: knative-serving}
data: {domainmapping-direct-route-traffic: enabled}
"""


def test_a_field_of_the_stored_crd_is_no_misspelling(api, cluster, files):
    api.groups += ("apiextensions.k8s.io",)
    assert "IC1120" in run("check", *files(RULE), *cluster).out
    api.manifests.append(yaml.safe_load(CRD))
    assert "IC1120" not in run("check", *files(RULE), *cluster).out


def test_a_direct_mapping_follows_an_edit_of_its_target(api, cluster, files):
    api.manifests += filter(None, yaml.safe_load_all(DIRECT + MAPPING))
    result = run("explain", "http://hello.org/", *files(UPDATED), *cluster)
    assert "hello-00002" in result.out
    assert "knative-local-gateway" not in result.out


def test_knatives_release_is_read_from_the_cluster(api, cluster, files):
    api.manifests.append(controller("1.23.2"))
    result = run("check", *files(DIRECT), *cluster)
    assert "Knative 1.23.2 does not have the flag" in result.out
