"""Findings IC1xxx: manifests and configuration."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

INVALID_CONFIG = define(
    "IC1102",
    "error",
    "invalid configuration",
    "{text}",
    "fix key {key} of ConfigMap {namespace}/{name}",
)

UNKNOWN_CONFIG_KEY = define(
    "IC1103",
    "warning",
    "unknown configuration key",
    "unknown key {unknown!r} in {key}{guess}",
    "correct or remove the key; unknown keys are ignored",
)

SETTING_IN_EXAMPLE = define(
    "IC1104",
    "warning",
    "setting inside _example",
    "{setting} is set only inside _example, where it has no effect",
    "move the setting out of _example",
)

CONFIG_KEY_WRONG_CASE = define(
    "IC1105",
    "warning",
    "configuration key with wrong capitalization",
    "key {written!r} in {key} {means}",
    "set the key once, using KServe's capitalization",
)

SETTING_PARTLY_IGNORED = define(
    "IC1106",
    "warning",
    "setting partly ignored",
    "{part!r} in {key} is ignored: {why}",
    "correct or remove the value",
)

RETIRED_CONFIG_KEY = define(
    "IC1107",
    "info",
    "retired configuration key",
    "{setting} is read only by older releases of KServe",
    "keep it for as long as such a release reads this ConfigMap",
)

UNRECOGNIZED_VISIBILITY_LABEL = define(
    "IC1110",
    "error",
    "unrecognized visibility label",
    "{key} is {value!r}, which has no effect; it does not make the object private",
    "set the label {right}: cluster-local",
)

VISIBILITY_LABEL_FOR_OTHER_MODE = define(
    "IC1111",
    "error",
    "visibility label for the wrong deployment mode",
    "label {written} is ignored in this deployment mode; it does not make the object private",
    "set the label {right}: cluster-local",
)

VISIBILITY_LABEL_IGNORED_BY_KSERVE = define(
    "IC1112",
    "warning",
    "visibility label that KServe would ignore",
    "label {written} belongs to the other deployment mode; ingressctl honors it, but KServe "
    "would make the object public",
    "also set the label {right}: cluster-local",
)

VISIBILITY_SETTING_HAS_NO_EFFECT = define(
    "IC1113",
    "warning",
    "visibility setting has no effect",
    "{key} is {value!r}, which has no effect; the object is public by default",
    "remove the setting; only the label {right}: cluster-local changes visibility",
)

UNKNOWN_FIELD = define(
    "IC1120",
    "warning",
    "unknown field",
    "{kind} has no field {name!r}{guess}; the API server drops unknown fields",
    "correct the name of the field, or move it to its place",
)

UNKNOWN_KIND = define(
    "IC1121",
    "warning",
    "unknown kind",
    "unknown kind {written} is ignored; did you mean {meant}?",
    "use {meant}",
)

UNSUPPORTED_API_VERSION = define(
    "IC1122",
    "error",
    "unsupported API version",
    "{kind} is not served in version {written}; the API server would reject the object",
    "use apiVersion: {right}",
)

UNSUPPORTED_KIND = define(
    "IC1123",
    "info",
    "unsupported kind",
    "ingressctl does not generate routes for {kind} yet",
    "check this object's hosts separately; the output does not include them",
)

UNSUBSTITUTED_VARIABLE = define(
    "IC1130",
    "warning",
    "unsubstituted variable",
    "the variable {variable} is not substituted, so its name is checked in place of its value",
    "define it in Flux's postBuild, which -R applies, or substitute it first with envsubst",
)

UNKNOWN_ANNOTATION = define(
    "IC1150",
    "warning",
    "unknown annotation",
    "unknown annotation {annotation} is ignored",
    "{remedy}",
)

ANNOTATION_WITHOUT_EFFECT = define(
    "IC1160",
    "warning",
    "annotation without effect",
    "{annotation} is ignored: {text}",
    "{remedy}",
)

FIELD_MAY_BE_NEWER = define(
    "IC1170",
    "info",
    "field may be newer than ingressctl",
    "this release of ingressctl does not know the field {name!r} of {kind}, which may be "
    "newer; its effect is not checked",
    "check that the cluster's CRD has the field, and upgrade ingressctl",
)

UNKNOWN_DEPLOYMENT_MODE = define(
    "IC1201",
    "warning",
    "unknown deployment mode",
    "annotation {annotation} is ignored: {value!r} is not a deployment mode",
    "use Standard or Knative (or their former names, RawDeployment and Serverless)",
)

NO_DEFAULT_DEPLOYMENT_MODE = define(
    "IC1202",
    "warning",
    "no default deployment mode",
    "inferenceservice-config has no deploy key; assuming Knative mode",
    "set deploy.defaultDeploymentMode",
)

DEFAULT_RUNTIME_ASSUMED = define(
    "IC1203",
    "info",
    "default runtime assumed",
    "the input has no runtime for the model; assuming that {runtime} is installed",
    "add the cluster's runtimes to the input to see the actual images",
)

STORAGE_CONTAINER_ASSUMED = define(
    "IC1204",
    "info",
    "storage container assumed",
    "KServe has no built-in support for {uri}; assuming a ClusterStorageContainer handles it",
    "add the cluster's ClusterStorageContainers to the input, or correct the URI",
)

WRONG_FIELD_TYPE = define("IC1301", "error", "wrong field type", "{text}", "correct the field")

REJECTED_AT_ADMISSION = define(
    "IC1302",
    "error",
    "rejected at admission",
    "{text}",
    "{remedy}",
)

CONFIG_KEY_IGNORED = define(
    "IC1303",
    "warning",
    "configuration key ignored",
    "key {key} cannot be parsed; using its defaults",
    "fix the JSON in this key",
)

RECONCILE_FAILED = define(
    "IC1304",
    "error",
    "reconcile failed",
    "{text}",
    "fix the reported problem; nothing is generated for this object until then",
)

SETTING_FOR_OTHER_MODE = define(
    "IC1310",
    "warning",
    "setting for the other deployment mode",
    "{setting} has no effect in {mode} mode, which {services}",
    "in that mode, set {alternative}",
)

OBJECT_NEEDS_KSERVE = define(
    "IC1401",
    "warning",
    "object needs KServe",
    "{what} is served only by {controller}, which ingressctl does not replace",
    "keep that controller running, or migrate the object before you remove it",
)

WORKLOAD_SETTING_HAS_NO_EFFECT = define(
    "IC1402",
    "warning",
    "workload setting has no effect",
    "{text}",
    "{remedy}",
)

UNUSED_SUPPRESSION = define(
    "IC1501",
    "info",
    "unused suppression",
    "suppression {written} matches no finding",
    "remove the suppression",
)

DUPLICATE_OBJECT = define(
    "IC1502",
    "warning",
    "duplicate object",
    "the object is also defined at {earlier}; this later definition is used",
    "remove one of the definitions",
)

DEPLOYMENT_MODE_CANNOT_CHANGE = define(
    "IC1601",
    "warning",
    "deployment mode cannot change",
    "annotation {annotation} requests {asked} mode, but the service stays in {kept} mode, as "
    "recorded in its status",
    "revert the annotation and create a second service in that mode; to delete and recreate "
    "this one takes it offline",
)

UNKNOWN_OBJECTS_CHANGED = define(
    "IC1701",
    "warning",
    "change not checked",
    "the change to {files} is not checked: {cause}",
    "{remedy}",
)

UNDEFINED_FLUX_VARIABLE = define(
    "IC1702",
    "warning",
    "variable that Flux cannot substitute",
    "postBuild has no value for {variable}; Flux rejects the whole Kustomization, and before "
    "kustomize-controller 1.9 substitutes an empty string",
    "define the variable, or write ${variable} to keep it",
)

DEPLOYED_PATH_MISSING = define(
    "IC1760",
    "warning",
    "deployed path is missing",
    "the path {directory} is not in the repository, so nothing in it is deployed or updated",
    "correct the path, or delete the object that names it",
)

DUPLICATE_KEY_BREAKS_BUILD = define(
    "IC1761",
    "error",
    "duplicate key breaks the build",
    "the key {key} occurs twice, so kustomize and Flux refuse the whole kustomization",
    "remove one of them",
)

KNATIVE_SETTING_IS_DISCOURAGED = define(
    "IC1920",
    "warning",
    "Knative setting is discouraged",
    "{text}",
    "{remedy}",
)
