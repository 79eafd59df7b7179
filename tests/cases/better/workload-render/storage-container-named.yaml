reason: |
  W19: the reconcile fails, so no workload is created.
expected: ''
error:
  match: ClusterStorageContainer "mine" does not support storageUri "s3://b/m"
