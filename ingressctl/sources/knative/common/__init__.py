"""Code that the reconcilers of several Knative kinds share."""
