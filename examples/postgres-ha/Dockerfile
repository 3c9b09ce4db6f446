FROM postgres:17-bookworm
RUN apt-get update \
 && apt-get install --yes --no-install-recommends patroni python3-etcd curl \
 && rm -rf /var/lib/apt/lists/*
ENV PATH=/usr/lib/postgresql/17/bin:$PATH
USER postgres
# Patroni stops PostgreSQL and gives up the leader lock on SIGTERM.
STOPSIGNAL SIGTERM
ENTRYPOINT []
CMD ["patroni", "/etc/patroni.yml"]
