"""Tests of the KIngress source, its prober and its write path."""
