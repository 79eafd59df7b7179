"""Tests of reading GitOps repositories."""
