# An image of oklog, from the Debian package:
#   scripts/package && docker build -f scripts/package.d/Dockerfile -t oklog:0.4.0 build
#   docker run -p 7650-7652:7650-7652 -v oklog:/var/lib/oklog oklog:0.4.0
FROM debian:12-slim
COPY oklog_*.deb /tmp/
RUN apt-get update \
 && apt-get install -y --no-install-recommends /tmp/oklog_*.deb \
 && rm -rf /tmp/oklog_*.deb /var/lib/apt/lists/* \
 && install -d -o oklog -g oklog /var/lib/oklog
USER oklog
WORKDIR /var/lib/oklog
ENV OKLOG_INGEST_PATH=/var/lib/oklog/ingest OKLOG_STORE_PATH=/var/lib/oklog/store
VOLUME /var/lib/oklog
EXPOSE 7650 7651 7652 7659/tcp 7659/udp
HEALTHCHECK --start-period=30s CMD ["oklog", "health"]
ENTRYPOINT ["oklog"]
CMD ["ingeststore"]
