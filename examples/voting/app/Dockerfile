ARG PYTHON_IMAGE=python:3.13-slim
FROM ${PYTHON_IMAGE}
# A base image that already has the drivers needs no network.
RUN python3 -c 'import psycopg2, redis' 2>/dev/null || pip install --no-cache-dir 'psycopg2-binary==2.9.*' 'redis==5.*'
WORKDIR /app
COPY web.py worker.py ./
