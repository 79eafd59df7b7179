"""Keep a graph's host from opening a model that is private or needs credentials.

A router calls its steps inside the cluster, where no gateway checks anything. The graph's own
source and the KIngress of its router must reach the same verdict, so both ask `publication`.
"""
