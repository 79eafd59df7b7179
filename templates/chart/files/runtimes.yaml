# The ClusterServingRuntimes for KServe's model server images, keyed as in runtimes.images.
#
# They have KServe's names, so that manifests that set model.runtime keep working. They set no
# limits, because a limit below a service's own request would make its Deployment invalid.
sklearn:
  server: sklearnserver
  formatVersion: "1"
  protocols: [v1, v2]
  requests: {cpu: 250m, memory: 512Mi}
xgboost:
  server: xgbserver
  formatVersion: "2"
  protocols: [v1, v2]
  requests: {cpu: 250m, memory: 512Mi}
huggingface:
  server: huggingfaceserver
  formatVersion: "1"
  protocols: [v2, v1]
  requests: {cpu: "1", memory: 2Gi}
  # PyTorch and vLLM need more than the 64 MiB of /dev/shm that containers get by default.
  sharedMemory: true
