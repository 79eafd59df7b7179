"""Find the backends that callers still use, and the calls that bypass a canary's split."""
