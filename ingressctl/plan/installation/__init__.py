"""Find the installed controllers in a cluster, and work out the permissions that they need."""
