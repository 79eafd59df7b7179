"""Record what a real release of KServe does with a series of edits, for `make test` to replay."""
