"""Run rollout plans on the Knative revisions that KServe creates.

KServe splits a component's traffic between its *stable* revision (`latestRolledoutRevision`) and
the latest one, which gets `canaryTrafficPercent`. Four rules make that safe to steer:

1. The field rests at 0, so a new revision gets no traffic, whatever made it.
2. A promotion writes the stable revision's name to the status. The field is never 100, because
   KServe would then remember a *previous* revision, and return to it when the field falls.
3. An edit that can change the pods gets the field 0 and a new stamp, which KServe copies to the
   Revision. That shows which Revision is of the current spec, however late KServe or Knative is.
4. The field rises only while that Revision is ready and Knative routes what the field says.

`admission` is the webhook's side, and `phase` the controller's. The plan's steps, comparison and
record of models are those of every other rollout.
"""
