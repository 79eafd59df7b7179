"""Pure reconcilers that turn KServe and Knative objects into routes and workloads.

A source is one kind's `Source` declaration, listed in `registry`. Its reconciler is a function from
an object and a `Reader` to an `Outcome` with the desired routes, children and status. It writes
nothing and keeps no state, so the controller and the offline commands get the same result.

A new `Source` needs a resource, a reconciler, permissions and a write policy
(`core.source.write_policy`). Records such as `Hosts`, `Restrictions`, `Admission` and `Commands`
are optional. After adding one, regenerate the chart's roles with ``make chart``. Most inputs have
only InferenceServices, so other sources take their functions from a `DeferredModule`
(`core.deferred`).
"""
