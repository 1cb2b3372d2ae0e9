# Run from the root of the repository:
#
#   docker build -f docs/deploy/Dockerfile --build-arg COMMIT="$(git rev-parse --short=12 HEAD)" -t regent .
#
# "make image" writes an image with the same layout and settings, and needs no Docker engine.

FROM --platform=$BUILDPLATFORM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG TARGETARCH
ARG COMMIT
# Without VERSION, the program has the version of its release.
ARG VERSION
RUN CGO_ENABLED=0 GOARCH=$TARGETARCH go build -trimpath -ldflags "-s -X main.version=$VERSION -X main.commit=$COMMIT" -o /out/regent ./cmd/regent
RUN mkdir /out/empty && mkdir -p /out/root/tmp && chmod 1777 /out/root/tmp

FROM scratch
# The archive writes each file to /tmp before it uploads it. COPY keeps the mode only of a directory's contents.
COPY --from=build /out/root/ /
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /usr/share/zoneinfo /usr/share/zoneinfo
COPY --from=build /out/regent /usr/local/bin/regent
# A new named volume takes its owner from this directory.
COPY --from=build --chown=65532:65532 /out/empty /var/lib/regent
ENV PATH=/usr/local/bin QUEEN_BIND_ADDR=0.0.0.0
USER 65532:65532
EXPOSE 6632 9092
ENTRYPOINT ["regent"]
CMD ["serve"]
