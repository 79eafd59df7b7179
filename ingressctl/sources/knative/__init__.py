"""Routes from Knative Services to revisions: the second hop in Knative mode."""
