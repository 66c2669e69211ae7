# Stand-ins for the official images that the examples name, from Debian, conda-forge and this computer's JDK.
# With them the test needs no public registry.
FROM debian:bookworm-slim AS postgres
RUN groupadd -r -g 999 postgres && useradd -r -g postgres -u 999 -d /var/lib/postgresql -s /bin/bash postgres \
 && mkdir -p /etc/postgresql-common/createcluster.d /docker-entrypoint-initdb.d \
 && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
 && apt-get install -y --no-install-recommends postgresql-15 libnss-wrapper \
 && echo "listen_addresses = '*'" >>/usr/share/postgresql/15/postgresql.conf.sample \
 && install -d -o postgres -g postgres -m 1777 /var/run/postgresql /var/lib/postgresql/data
COPY docker-entrypoint.sh /usr/local/bin/
ENV PATH=$PATH:/usr/lib/postgresql/15/bin PGDATA=/var/lib/postgresql/data PG_MAJOR=15 LANG=C.UTF-8
VOLUME /var/lib/postgresql/data
STOPSIGNAL SIGINT
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["postgres"]

FROM debian:bookworm-slim AS java
COPY --from=jdk . /opt/java/openjdk
ENV JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:$PATH LANG=C.UTF-8

FROM debian:bookworm-slim AS python
COPY --from=conda . /usr/local
COPY --from=certificates ca-certificates.crt /etc/ssl/certs/
ENV PIP_CERT=/etc/ssl/certs/ca-certificates.crt LANG=C.UTF-8
