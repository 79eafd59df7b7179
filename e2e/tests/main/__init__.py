"""The main uses, on one cluster with the real Knative and Istio. CI runs these tests."""
