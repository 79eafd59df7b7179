"""Provide llama.cpp and a small language model."""
