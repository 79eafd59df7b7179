"""Knative Serving's API conformance suite, built unmodified from knative.dev/serving."""

from collections.abc import Collection

from e2e.addons import knative
from e2e.bed import programs
from e2e.bed.bed import Bed
from e2e.knative import suites
from e2e.knative.network_layers import NetworkLayer

CORE = (
    *("ServiceCreateListAndDelete", "ServiceCreateAndUpdate", "ServiceBYOName"),
    *("ServiceWithTrafficSplit", "AnnotationPropagation", "LabelPropagation"),
    *("ServiceCreateWithMultipleContainers", "ServiceCreateWithEmptyDir"),
    *("RouteGetAndList", "RouteCreation", "ConfigurationGetAndList", "UpdateConfigurationMetadata"),
    *("BlueGreenRoute", "SingleConcurrency"),
)
"""The tests of Services, Routes, Configurations, traffic splits and concurrency."""

FURTHER = (
    *("RevisionGetAndList", "RevisionTimeout", "ServiceAccountValidation"),
    *("ContainerErrorMsg", "ContainerExitingMsg", "CustomResourcesLimits"),
    *("ServiceGenerateName", "RouteAndConfigGenerateName"),
    *("ConfigMapVolume", "ProjectedConfigMapVolume", "SecretVolume", "ProjectedSecretVolume"),
    *("ProjectedComplex", "ProjectedServiceAccountToken"),
)
"""The other tests."""

PARALLEL_TESTS = 4
"""Each test starts pods, and a burst of them starves the control plane on two cores. An update
then takes seconds, conflicts with a status write, and the suite gives up after five attempts.
"""

# The missing image is in a registry that does not exist, so that resolving its tag fails.
CONFIG = {"config-deployment": {"registries-skipping-tag-resolving": knative.REGISTRY}}
_IMAGES = (
    f'{{{{if eq .Name "invalidhelloworld"}}}}registry.{suites.NAMESPACE}.svc.cluster.local'
    f"{{{{else}}}}{knative.REGISTRY}{{{{end}}}}/serving-{{{{.Name}}}}"
)

# The test cluster runs without the ServiceAccount admission plugin, which would set this field.
_DEFAULT_ACCOUNT = """
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: default-account}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  matchConditions: [{name: unset, expression: "!has(object.spec.serviceAccountName)"}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: "[JSONPatch{op: 'add', path: '/spec/serviceAccountName', value: 'default'}]"
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: default-account}
spec: {policyName: default-account}
"""


def run(bed: Bed, layer: NetworkLayer, tests: Collection[str]) -> dict[str, suites.Result]:
    """Run these tests through a layer's public gateway and return their results by name."""
    if "ProjectedServiceAccountToken" in tests:
        bed.apply(_DEFAULT_ACCOUNT)
    namespace, service = layer.public_service
    flags = (
        f"-test.run=^Test({'|'.join(tests)})$",
        f"-imagetemplate={_IMAGES}",
        "-enable-beta",
        "-enable-alpha",
        "-disable-logstream",
    )
    results = suites.run(
        bed,
        programs.API_CONFORMANCE,
        flags,
        parallel=PARALLEL_TESTS,
        environment={"GATEWAY_NAMESPACE_OVERRIDE": namespace, "GATEWAY_OVERRIDE": service},
    )
    return {name.removeprefix("Test"): result for name, result in results.items()}
