"""Input and output of `ingressctl canary`.

The command refuses a change that the controller could not reconcile, if the user may read the
runtimes and ClusterStorageContainers. If the service is edited while the command runs, `set` and
`promote` fail, and `abort` is applied to the new version. An edit in a cluster is recorded in
kubectl's `last-applied-configuration`, so that applying the old manifest undoes all of it.
In a project with an `.ingressctl.yaml`, an edit of a file reads KServe's release, default mode and
settings from the whole project, as `check` does.

With Prometheus, the period of `status` starts no earlier than the newest model or the current step
of a rollout, so that a canary is not shown its predecessor's errors.

With `--measure`, a share is `wrong` if it is off by more than a tenth of itself, and chance
explains that in fewer than one run of 10,000. It is `unsure` if there were too few requests, or if
the total is off but tags, mirrors, sticky clients, an explainer or a batcher may explain that. A
version without any request is still `wrong`. If a response does not name its variant, a
Standard-mode URL is asked for `/metrics`, whose start time identifies the pod.
"""
