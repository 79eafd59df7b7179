"""The Revision reconciler: a Deployment with the queue-proxy, and a PodAutoscaler."""
