"""Knative Service manifests with traffic targets."""

import json

HEAD = """\
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: hello, namespace: demo}
spec:
  template:
    spec:
      containers: [{image: hello}]  # the third version
"""


def target(text):
    """Parse ``[TAG:]GENERATION=PERCENT``, where the generation may be "latest"."""
    name, _, percent = text.partition("=")
    tag, _, number = name.rpartition(":")
    pinned = {"revisionName": f"hello-0000{number}"}
    return {
        **({"latestRevision": True} if number == "latest" else pinned),
        "percent": int(percent),
        **({"tag": tag} if tag else {}),
    }


def service(split):
    return HEAD + (f"  traffic: {json.dumps(list(map(target, split.split())))}\n" if split else "")
