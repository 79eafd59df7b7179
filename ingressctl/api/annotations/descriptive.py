"""The labels and annotations of other tools that only describe an object."""

import re

KEYS = re.compile(
    r"[^/]*"  # Kubernetes reserves keys without a prefix for users
    r"|(?:[a-z.]+\.)?(?:argoproj\.io|backstage\.io|fluxcd\.io|helm\.sh|k14s\.io|prometheus\.io"
    r"|(?:app|config|deployment|kubectl)\.kubernetes\.io|gethomepage\.dev)/.*"
    r"|[^/]*/(?:.*[-_.])?(?:comment|contact|cost-?center|description|display-name|docs"
    r"|documentation|maintainer|notes?|owners?|runbook|team|ticket)"
)
"""Examples are ``helm.sh/chart`` and ``example.com/owner``."""
