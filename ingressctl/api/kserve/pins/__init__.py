"""The stored state with which a rollout beside KServe pins a Knative Route to its revisions."""
