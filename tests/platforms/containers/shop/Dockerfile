ARG BASE
FROM $BASE
ARG PRICE
# If simrun-try got into one of these copies, the replay would have another image.
COPY . /app
COPY --from=localhost/project . /project
RUN --mount=type=secret,id=licence --mount=type=secret,id=token --mount=type=ssh,id=deploy \
    --mount=from=localhost/inputs,target=/inputs set -ex; \
    cmp /run/secrets/licence /inputs/licence; \
    grep -qx opensesame /run/secrets/token; \
    test -S "$SSH_AUTH_SOCK"; \
    test ! -e /sys/class/net/eth0; \
    grep -q mirror /etc/hosts; \
    test "$PRICE" = '$5'
