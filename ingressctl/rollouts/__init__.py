"""The engine of rollout plans: pure decisions on plain values, with no Kubernetes object.

    verdicts       which state the manifest's model is in: new, accepted or rejected
    sizing         each version's pods and share, from its `pools`, the `need` and the `exchange`
    last_pod       the exchange of a service's only pod
    room           the one rule by which a version without traffic gives up its pods
    step_machine   whether a rollout waits, checks its gates, advances or rolls back,
                   and how long it waits for `hanging_requests`
    gate_checks    what a gate asks for, and how a check counts toward the plan's limits
    gate_evidence  whether the requests behind a failed gate are more than chance
    gateway_counts the requests in a gate's window, from a `pod_counter` for each gateway pod
    request_totals a gate's value and bad requests, from the counts of either source

A reconcile calls the first two from `sources.kserve.rollouts`, whose adapters observe pods, route
a share and set sizes. `cluster.rollouts.driver` then calls the step machine, and stores the result.
The stored formats are in `api.kserve`: the plan, the progress and the record of models.

    stable    the version that serves when no rollout runs; the *canary* is the one under test
    weight    the percentage that a step asks for; the *share* is the one that is served
    need      the number of pods that all of a service's traffic takes
    exchange  giving up stable pods one by one, to make room for the canary's
    rest      the time in which a rollout stands still, and leaves the sizes to the autoscalers
    held      kept at 0% before the first step
    accepted  a model that has passed the plan or skipped it, so that a return takes no steps
    follower  a transformer or explainer, which is released together with the model
    pinned    a Knative Route whose traffic ingressctl writes, although KServe owns the Service
    frozen    a Route that Knative no longer updates, because it names an unready revision
    parked    a revision without traffic that is kept at zero pods, to make room for another

Commands import neither the engine nor an adapter. They read the stored progress, and get the served
status, the prediction, `abort` and `promote` through the `Source`.

To add a wait, give it a `Reason` in `api.kserve.rollout_waits`, whose properties say whether it
times out or restarts a pause. Return the `Wait` from the adapter that observes its cause, and add
that cause to `tests/simulator/failures.py`.

To add a built-in gate, name its metric in `api.kserve.rollout_plans`, build its query in
`gate_checks`, and compute its value and counters in `request_totals`. Then add a healthy and a bad
canary to the benchmark `gate-odds`.
"""
