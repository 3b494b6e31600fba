# A node in a container. `deploy/container/build.sh` builds the image, from a binary that was built on the same release of
# Debian or an older one. `make dist` reads this file too (deploy/dist/image.sh), and understands no quotes or variables in ENV.
FROM debian:12-slim

RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates libstdc++6 \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o 7300 -g 7300 -m 750 /var/lib/madang

COPY madang /usr/bin/madang

USER 7300:7300
WORKDIR /var/lib/madang
VOLUME /var/lib/madang
ENV MADANG_NODE__DATA_DIR=/var/lib/madang \
    MADANG_HTTP__LISTEN=0.0.0.0:7300
# Clients, and other nodes once `peer.listen` is set.
EXPOSE 7300 7400

# SIGTERM, which sends the clients to other nodes first: give it 60 seconds (`--stop-timeout 60`).
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/bin/madang"]
CMD ["serve"]
