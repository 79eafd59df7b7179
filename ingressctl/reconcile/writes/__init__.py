"""Turn a reconcile result into ordered writes and safe deletions for the controller."""
