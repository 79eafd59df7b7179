"""Checks that a canary receives its share of traffic, and the requests with its tag."""
