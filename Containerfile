# Builds Coffer from source with nothing but Docker or Podman. docs/start/build-from-source.md has the commands and their times.

# Debian 13, with the Python that packs the result and runs the tests.
ARG BASE=docker.io/library/python:3.15-slim-trixie

FROM ${BASE} AS toolchain
RUN apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git make xz-utils
WORKDIR /coffer
# The compiler has a layer of its own, so a change of the source does not download it again.
COPY Scripts/cache-folder Scripts/sysroot Scripts/
COPY Scripts/Debian Scripts/Debian
RUN Scripts/sysroot

# For contributors without Debian: the servers and tools of the tests. Mount the checkout at /coffer.
FROM toolchain AS dev
COPY Scripts/language Scripts/test-programs Scripts/
RUN Scripts/test-programs extended && git config --system safe.directory /coffer
# The tests start servers, whose orphans need a first process that reaps them: run this with --init.
CMD ["make", "check"]

FROM toolchain AS build
COPY . .
RUN mkdir /result && cp "$(Scripts/Release/static-program)" /result/coffer && \
    Scripts/Release/image "$(Scripts/Release/dynamic-program)" /result/image && rm -rf .build

# The static file alone, for --output.
FROM scratch AS binary
COPY --from=build /result/coffer /coffer

# The files of `make image`, with the settings of Deploy/Image/config.json.
FROM scratch AS image
COPY --from=build /result/image/root /
RUN ["/usr/bin/chown", "-R", "100:1000", "/home/vault", "/vault", "/openbao"]
ENV PATH=/usr/local/bin:/usr/bin LANG=C.UTF-8
LABEL org.opencontainers.image.title="Coffer" \
      org.opencontainers.image.description="A secrets manager with the HTTP API of HashiCorp Vault" \
      org.opencontainers.image.licenses="Apache-2.0"
EXPOSE 8200/tcp
VOLUME ["/vault/file", "/vault/logs"]
ENTRYPOINT ["dumb-init", "docker-entrypoint.sh"]
CMD ["server", "-dev"]
