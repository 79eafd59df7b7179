"""Plan the requests of `ingressctl probe`, and judge their responses.

`urls` lists what to ask for, including the `unpublished` URLs of private services, and `discovery`
finds the `addresses`. `probes` pairs them, with the `expectations` from the routes, and skips the
services with `risks`. `cluster.probing` sends the requests, and `observations` names what each
response means. `samples` sums up the observations of one URL. `verdicts` turns those into findings,
to which `causes` adds what `explain` and `check` know.
"""
