# SPDX-License-Identifier: Apache-2.0
# Workers, dashboard and tallyctl in one image, which has the Debian packages of this tree:
#   docker build -f deploy/Dockerfile --target product -t tallyworks .
#   docker run --read-only --tmpfs /tmp tallyworks tally-orders --brokers kafka:9092 \
#     --redis-url redis://redis:6379
# and an image that plays the demo against them (--target demo).
# The file uses no feature of BuildKit, so that it also builds without the Buildx plugin.
FROM mambaorg/micromamba:2.9.0-debian13-slim AS build
USER root
WORKDIR /src
ENV TALLY_CACHE=/cache PATH=/cache/toolchain/bin:$PATH
COPY deploy/setup deploy/setup
RUN deploy/setup/setup.sh toolchain && deploy/setup/setup.sh build package
COPY . .
RUN deploy/debian/package.sh /out here
# The modes are set here, because they would otherwise depend on the umask of the clone's owner.
RUN mkdir -p /scripts /tools /demo && cd deploy/docker \
    && install health.sh /scripts/tally-health \
    && install dashboard.sh /scripts/tally-dashboard-with-token \
    && install backup.sh /scripts/tally-backup-loop \
    && install verify.sh /scripts/tally-verify-loop \
    && install demo.sh /tools/tally-demo && cd /src \
    && install --strip build/dist/bin/produce build/dist/bin/reader /tools \
    && cp -r --parents deploy/demo tests/integration/rig schemas/out schemas/state /demo \
    && chmod -R 755 /demo

FROM debian:trixie-slim AS product
COPY --from=build /out/tallyworks_*.deb /out/tallyworks-dashboard_*.deb /packages/
# Debian 13 keeps older names of time zones, such as Asia/Calcutta, in tzdata-legacy.
# The token that the package generates is removed, because everybody with the image would know it.
RUN apt-get -q update \
    && apt-get -q -y --no-install-recommends \
       -o 'Dpkg::Options::=--path-include=/usr/share/doc/tallyworks/*' install /packages/*.deb \
    && { [ -e /usr/share/zoneinfo/Asia/Calcutta ] || apt-get -q -y install tzdata-legacy; } \
    && rm -rf /packages /etc/tallyworks/token /var/lib/apt/lists/* \
    && install -d -o 65532 -g 65532 /run/tallyworks /var/lib/tallyworks
COPY --from=build /scripts/* /usr/bin/
ENV TALLY_HTTP_ADDRESS=0.0.0.0:9640
# Transparent huge pages for the heap make the workers faster.
ENV GLIBC_TUNABLES=glibc.malloc.hugetlb=1
EXPOSE 9640
USER 65532:65532
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["tally-health", "readyz"]
CMD ["tallyctl", "--help"]

FROM product AS demo
USER root
RUN apt-get -q update \
    && apt-get -q -y --no-install-recommends install kcat python3 \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /tools/* /usr/bin/
COPY --from=build /demo /demo
ENV TALLY_TEST_BIN=/usr/bin
WORKDIR /demo
USER 65532:65532
CMD ["tally-demo"]
