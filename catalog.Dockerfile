# syntax=docker/dockerfile:1
# The catalog's image for those who have Docker. `make olm-push` makes one without it.
ARG OPM_IMAGE=quay.io/operator-framework/opm:v1.73.0

FROM ${OPM_IMAGE} AS cache
COPY catalog/mysql-operator /configs/mysql-operator
RUN ["/bin/opm", "serve", "/configs", "--cache-dir=/tmp/cache", "--cache-only"]

FROM ${OPM_IMAGE}
COPY --from=cache /configs /configs
COPY --from=cache /tmp/cache /tmp/cache
ENTRYPOINT ["/bin/opm"]
CMD ["serve", "/configs", "--cache-dir=/tmp/cache"]
# Tells OLM, mirrors and `operator-sdk run bundle` where the catalog is.
LABEL operators.operatorframework.io.index.configs.v1=/configs
