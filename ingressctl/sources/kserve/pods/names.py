"""The container names, paths and annotations that KServe's images and tools rely on."""

from ingressctl.api.kserve import inferenceservices, route_labels

SERVICE_LABEL = route_labels.SERVICE_LABEL

MAIN = "kserve-container"
COLLOCATED = "transformer-container"
WORKER = "worker-container"
INITIALIZER = "storage-initializer"
AGENT = "agent"
QUEUE_PROXY = "queue-proxy"

MODEL_PATH = "/mnt/models"
CONFIG_PATH = "/mnt/configs"
MODEL_VOLUME = "kserve-provision-location"


INTERNAL = "internal.serving.kserve.io/"
"""The prefix of the annotations that the controller sets for the pod webhook."""
SOURCE_URI = inferenceservices.SOURCE_URI_ANNOTATION
