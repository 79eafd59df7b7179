"""The e2e tests, in a folder for each topic. The rest of `e2e` is their harness."""
