"""All communication with the Kubernetes API server, and the controller built on it.

The informers in `cache` keep a snapshot of the cluster current, and put each changed object and
those that read it on the `workqueue`. The loop in `controller` runs the pure `reconcile` pipeline
for each, and the leader writes the resulting plan through `client`. Work that needs I/O, such as
probes and autoscaling, runs as a `background_task`.

For example, a user edits a Standard-mode InferenceService, and the provider is Gateway API:

1. `client.watch_stream` and `cache.informers` deliver the changed object.
2. `cache.cluster_cache` stores it, and enqueues it and every object that read it
   (`core.store.dependencies`).
3. A worker of `controller.reconcile_loop` takes it from the `workqueue`, and calls `reconcile_one`.
4. `reconcile.stages` builds the HTTPRoutes. Its `Reader` records each lookup in the `Snapshot`.
5. `reconcile.diff.sync_and_prune` compares desired and stored objects, and finds stale routes.
6. `controller.guard.mass_change_guard` keeps the old hosts if too many services would lose theirs.
7. `reconcile.writes.planner` orders the writes and defers unsafe deletions, in a `WritePlan`.
8. On the leader, `controller.writes.writer` applies backends, then the HTTPRoute, then the status.

Offline commands run steps 4 and 5 from `plan.simulate.engine`, and store the result in the next
snapshot.
"""
