"""Build small manifests for CLI tests."""

import yaml

from tests.builders import inference_service


def service(name="iris", namespace="lab", mode="Standard", uri="s3://m/1", **predictor):
    annotations = {"serving.kserve.io/deploymentMode": mode} if mode else {}
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": uri}
    return inference_service(
        {"predictor": {"model": model, **predictor}},
        name=name,
        namespace=namespace,
        annotations=annotations,
    )


def write(path, *objects):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(yaml.dump_all(objects, Dumper=yaml.CSafeDumper))
    return path
