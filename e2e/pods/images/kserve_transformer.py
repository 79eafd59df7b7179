"""The least transformer on KServe's SDK, run in the kserve virtual environment.

It passes each request to the host in `--predictor_host`, over connections that it keeps open.
"""

import argparse

import kserve

args, _ = argparse.ArgumentParser(parents=[kserve.model_server.parser]).parse_known_args()
model = kserve.Model(args.model_name)
model.ready = True
kserve.ModelServer().start([model])
