"""The Knative Metric, whose status says whether the pods of a revision can be scraped."""
