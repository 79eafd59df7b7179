"""Each kind of caller gets a Standard-mode canary's share."""
