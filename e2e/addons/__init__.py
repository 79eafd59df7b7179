"""Install real software in the test cluster as pods: Knative, Istio, Contour and this chart.

Each module has an `install` function. The cluster must have its controllers and `e2e.pods` running.
"""
