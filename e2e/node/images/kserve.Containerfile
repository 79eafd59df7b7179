# KServe's published Python packages, and the user ID of its images. This is both the storage
# initializer and the sklearn server, whose arguments are flags.
FROM docker.io/library/python:3.11-slim
COPY . /opt/kserve
ENV PYTHONPATH=/opt/kserve/packages PYTHONUNBUFFERED=1
# Google's client library sends its requests to e2e/node/bucket.py.
ENV STORAGE_EMULATOR_HOST=http://storage.googleapis.com NO_GCE_CHECK=true
USER 1000
ENTRYPOINT ["sh", "-c", "case $1 in --*) exec python /opt/kserve/sklearn_server.py \"$@\";; esac; exec python /opt/kserve/storage_initializer.py \"$@\"", "sh"]
