"""Give a container the storage credentials of a ServiceAccount.

A Secret's keys tell which storage it is for. Credentials are passed by reference, so they never
appear in the pod.

The Secret is listed in the `secrets` of the pod's ServiceAccount, or named in the service's
annotation `serving.kserve.io/storageSecretName`. Each storage has these keys:

- S3: `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY`.
- Google Cloud Storage: `gcloud-application-credentials.json`.
- Azure: `AZURE_STORAGE_ACCESS_KEY`, or `AZURE_CLIENT_ID` with `AZURE_TENANT_ID`,
  `AZURE_SUBSCRIPTION_ID` and `AZURE_CLIENT_SECRET`.
- HTTP: `https-host`, and `headers` as a JSON object.
- HDFS: `HDFS_NAMENODE` and related keys.
- Hugging Face: `HF_TOKEN`.

S3 settings are annotations on the Secret, or on a ServiceAccount that has
`eks.amazonaws.com/role-arn`.
"""

from collections.abc import Iterator, Mapping

from ingressctl.api.kserve.config.pod_config import CredentialsConfig, S3Config
from ingressctl.api.refs import Kind, Raw, annotations_of
from ingressctl.core.kinds import SECRET
from ingressctl.sources.kserve.pods import editing
from ingressctl.sources.kserve.pods.context import PodContext, PodError, decode_secret
from ingressctl.sources.kserve.pods.editing import Container, EnvVar, PodSpec

SERVICE_ACCOUNT: Kind = ("", "ServiceAccount")
IAM_ROLE_ANNOTATION = "eks.amazonaws.com/role-arn"
MAX_SECRETS = 100
"""Each is read from the API server for every new pod."""
CA_FILE = "AWS_CA_BUNDLE"
CA_CONFIG_MAP = "AWS_CA_BUNDLE_CONFIGMAP"

_S3_KEYS = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
_LEGACY_S3_KEYS = ("awsAccessKeyID", "awsSecretAccessKey")
_S3_SETTINGS = (
    # The variable and Secret key, the annotation, and the field in the ConfigMap.
    ("S3_USE_HTTPS", "s3-usehttps", "s3UseHttps"),
    ("S3_ENDPOINT", "s3-endpoint", "s3Endpoint"),
    ("S3_VERIFY_SSL", "s3-verifyssl", "s3VerifySSL"),
    ("awsAnonymousCredential", "s3-useanoncredential", "s3UseAnonymousCredential"),
    ("AWS_DEFAULT_REGION", "s3-region", "s3Region"),
    ("S3_USER_VIRTUAL_BUCKET", "s3-usevirtualbucket", "s3UseVirtualBucket"),
    ("S3_USE_ACCELERATE", "s3-useaccelerate", "s3UseAccelerate"),
    (CA_FILE, "s3-cabundle", "s3CABundle"),
    (CA_CONFIG_MAP, "s3-cabundle-configmap", "s3CABundleConfigMap"),
)
_AZURE_KEYS = (
    "AZURE_SUBSCRIPTION_ID",
    "AZURE_TENANT_ID",
    "AZURE_CLIENT_ID",
    "AZURE_CLIENT_SECRET",
    "AZURE_STORAGE_ACCESS_KEY",
)
_AZURE_MARKERS = frozenset({"AZ_CLIENT_ID", "AZURE_CLIENT_ID", "AZURE_STORAGE_ACCESS_KEY"})
_GCS_VARIABLE = "GOOGLE_APPLICATION_CREDENTIALS"
_GCS_VOLUME, _GCS_PATH = "user-gcp-sa", "/var/secrets/"
_HDFS_VOLUME, _HDFS_PATH = "hdfs-secrets", "/var/secrets/kserve-hdfscreds"
_HEADERS_SUFFIX = "-headers"
_TOKENS = ("HF_TOKEN", "MODELSCOPE_SDK_TOKEN")

VOLUMES = frozenset({_GCS_VOLUME, _HDFS_VOLUME})
"""The names of the volumes that hold credentials."""
_VARIABLES = frozenset((*_S3_KEYS, *_AZURE_KEYS, *_TOKENS, *(row[0] for row in _S3_SETTINGS))) | {
    "AWS_ENDPOINT_URL",
    _GCS_VARIABLE,
}


def is_credential_variable(name: str) -> bool:
    """Return whether a variable is one that this module sets."""
    return name in _VARIABLES or name.endswith(_HEADERS_SUFFIX)


def add_credentials(
    spec: PodSpec, container: Container, context: PodContext, *, account: str = ""
) -> None:
    """Add the Secrets of the pod's ServiceAccount, or of `account`. Raises PodError.

    A Secret named in the pod's annotation replaces those that the ServiceAccount lists.
    """
    config = context.load_config(CredentialsConfig)
    account = account or spec.get("serviceAccountName") or "default"
    found = context.fetch(SERVICE_ACCOUNT, [account])[0] or {}
    if IAM_ROLE_ANNOTATION in annotations_of(found):
        for variable in _list_s3_settings(annotations_of(found), {}, config.s3):
            editing.set_env(container, variable)
    annotated = context.annotations.get(config.storageSecretNameAnnotation)
    listed = [item["name"] for item in found.get("secrets") or () if item.get("name")]
    secret_names = [annotated] if annotated else listed
    if len(secret_names) > MAX_SECRETS:
        raise PodError(
            f"ServiceAccount {account} lists {len(listed):,} Secrets; the limit is {MAX_SECRETS}"
        )
    for name, secret in zip(secret_names, context.fetch(SECRET, secret_names), strict=True):
        if secret is None:
            origin = (
                f"annotation {config.storageSecretNameAnnotation}"
                if annotated
                else f"ServiceAccount {account}"
            )
            raise PodError(
                f"Secret {context.namespace}/{name} does not exist; "
                f"create it or remove it from {origin}"
            )
        _add_secret(spec, container, secret, config)


def _add_secret(
    spec: PodSpec, container: Container, secret: Raw, config: CredentialsConfig
) -> None:
    name, data = secret["metadata"]["name"], decode_secret(secret)
    variables = _list_s3_variables(secret, data, config.s3)
    if not variables and (key_file := config.gcs.gcsCredentialFileName) in data:
        _mount_secret(spec, container, name, _GCS_VOLUME, _GCS_PATH)
        variables = [editing.build_env(_GCS_VARIABLE, _GCS_PATH + key_file)]
    elif not variables and "HDFS_NAMENODE" in data:
        _mount_secret(spec, container, name, _HDFS_VOLUME, _HDFS_PATH)
    elif not variables:
        keys = _map_variables_to_keys(data)
        variables = [editing.build_secret_env(env, name, key) for env, key in keys.items()]
    for variable in variables:
        editing.set_env(container, variable)


def _mount_secret(spec: PodSpec, container: Container, secret: str, volume: str, path: str) -> None:
    source = {"name": volume, "secret": {"secretName": secret}}
    editing.mount(spec, [container], source, path, read_only=True)


def _map_variables_to_keys(data: Mapping[str, str]) -> dict[str, str]:
    """Return the variables of an Azure, HTTP or model hub Secret, each with its key."""
    if not _AZURE_MARKERS.isdisjoint(data):
        return {
            variable: key
            for variable in _AZURE_KEYS
            for key in (variable, variable.replace("AZURE_", "AZ_"))
            if key in data
        }
    if "https-host" in data and "headers" in data:
        return {data["https-host"].strip() + _HEADERS_SUFFIX: "headers"}
    return {token: token for token in _TOKENS if token in data}


def _list_s3_variables(secret: Raw, data: Mapping[str, str], config: S3Config) -> list[EnvVar]:
    """Return the variables of an S3 Secret, or nothing for any other Secret."""
    default_id, default_key = _LEGACY_S3_KEYS if _LEGACY_S3_KEYS[1] in data else _S3_KEYS
    keys = (config.s3AccessKeyIDName or default_id, config.s3SecretAccessKeyName or default_key)
    if keys[1] not in data:
        return []
    return [
        *(
            editing.build_secret_env(variable, secret["metadata"]["name"], key)
            for variable, key in zip(_S3_KEYS, keys, strict=True)
        ),
        *_list_s3_settings(annotations_of(secret), data, config),
    ]


def _list_s3_settings(
    annotations: Mapping[str, str], data: Mapping[str, str], config: S3Config
) -> Iterator[EnvVar]:
    """Yield each setting from the annotations, else the Secret's data, else the ConfigMap."""
    values = {
        variable: annotations.get(
            f"serving.kserve.io/{annotation}", data.get(variable, getattr(config, field))
        )
        for variable, annotation, field in _S3_SETTINGS
    }
    for variable, value in values.items():
        if value:
            yield editing.build_env(variable, value)
        if value and variable == "S3_ENDPOINT":
            scheme = "http" if values["S3_USE_HTTPS"] == "0" else "https"
            yield editing.build_env("AWS_ENDPOINT_URL", f"{scheme}://{value}")
