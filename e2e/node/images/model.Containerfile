FROM docker.io/library/python:3.11-slim
RUN python -c 'import http.server, json, signal'
COPY model.py /
USER 1000
ENTRYPOINT ["python", "-u", "/model.py"]
