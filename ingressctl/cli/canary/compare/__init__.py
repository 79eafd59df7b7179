"""`canary compare`: send the same requests to the stable version and a canary.

The rules are in `api.comparison`, and `cluster.rollouts.comparison` sends the requests. Here,
`runner` connects the steps. `request_file` loads the input, and `sides`, `routes` and `endpoints`
find the two versions. `connection` reaches them by their tags, or else through the API server.
`identity` confirms who responded, `difference_log` keeps the differences, and `report` and `advice`
explain the result.

The command refuses two versions with the same model and settings. On a cluster, each tag must lead
to a ready workload with the latest spec and no old pods, both before and after the requests. With
`up`, each version needs its own `--backend` or `--run` command.
On a cluster, the command first waits up to ten minutes for a Standard-mode canary that is starting,
and for terminating pods of an earlier model.
"""
