"""Build and prune component Deployments, Services, autoscalers and Knative Services."""
