"""The definitions of finding codes, one module per range. Numbers are never reused."""
