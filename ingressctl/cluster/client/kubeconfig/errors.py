"""The error raised for an unusable kubeconfig or unavailable credentials."""


class KubeconfigError(Exception):
    """The message is shown to the user and must not contain a secret."""
