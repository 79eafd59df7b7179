"""Refuse the edits of a service that are known to fail requests, or to serve an unchecked model.

A *rule* compares the stored service with the edited one, and yields a finding for each harm, with
the safe edits as its help. `rules` lists them, and `edit_consent` turns their findings into
refusals that an annotation lifts for one edit. The webhook, `check` and `preview` all call
`rules.review`.

A create, a restore and a service that is being deleted are never refused. A rule must itself let
an abort and a return to the serving model pass, and yield nothing for a harm that the stored
service already has. The webhook caches the configuration, the runtimes and the graphs, and fetches
the Services and Deployments that a rule looks up. A rule must work without those two.
"""
