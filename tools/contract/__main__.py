"""Rewrite the contract's recorded routes."""

from tools.contract import recorder

recorder.OUTPUT.write_text(recorder.record_all(), "utf-8")
