"""Load kubeconfig files and authenticate to an API server by the rules of kubectl.

The loader of the `kubernetes` package ignores impersonation, and takes the current context from the
last file, so `KUBECONFIG=dev:prod` reaches prod while kubectl reaches dev. This loader configures
that package's client, and is tested against kubectl.

Unlike kubectl, it connects anonymously if the user has no credentials, sends credentials to an
`http://` server on a loopback address, and still supports `auth-provider: gcp`.
"""
