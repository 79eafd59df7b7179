"""Input and output of `ingressctl canary`.

The command refuses a change that the controller could not reconcile, if the user may read the
runtimes and ClusterStorageContainers. If the service is edited while the command runs, `set` and
`promote` fail, and `abort` is applied to the new version. An edit in a cluster is recorded in
kubectl's `last-applied-configuration`, so that applying the old manifest undoes all of it.
In a project with an `.ingressctl.yaml`, an edit of a file reads KServe's release, default mode and
settings from the whole project, as `check` does.

With Prometheus, the period of `status` starts no earlier than the newest model or the current step
of a rollout, so that a canary is not shown its predecessor's errors.
"""
