"""Pure reconcilers that turn KServe and Knative objects into routes and workloads."""
