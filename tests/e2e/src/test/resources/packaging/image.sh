#!/usr/bin/env bash
# Follows the Dockerfile without a container engine: this machine stands in for the base image, and -XX:MaxRAM for the limit.
# shellcheck source-path=SCRIPTDIR source=common.sh
source /input/common.sh

mkdir context
tar -xzf /input/store-*.tar.gz -C context --strip-components 1
words() { tr -d '[]",' <<<"$1"; }

# shellcheck disable=SC2162 # a backslash continues a line, as in a Dockerfile
while read instruction argument; do
  case $instruction in
    '' | '#' | ARG | FROM | EXPOSE) ;;
    COPY) cp -a "context/${argument% *}" "${argument#* }" ;;
    RUN) (cd / && sh -c "$argument" </dev/null) ;;
    ENV) export "${argument?}" ;;
    USER) uid=$argument ;;
    WORKDIR) workdir=$argument ;;
    VOLUME) volume=$argument ;;
    ENTRYPOINT) read -ra entrypoint <<<"$(words "$argument")" ;;
    CMD) read -ra command <<<"$(words "$argument")" ;;
    *) echo "this test does not know the instruction $instruction" && exit 1 ;;
  esac
done <context/Dockerfile
[ "$uid" -gt 0 ]

# Only the volume is writable: not even /tmp is.
exec_container() {
  cd "$workdir" || return
  # shellcheck disable=SC2016 # expanded by the inner shell
  exec_read_only "$volume" -- sh -ec 'mount -t tmpfs -o ro,noexec tmpfs /tmp && exec "$@"' - \
    setpriv --reuid "$uid" --regid 0 --clear-groups --no-new-privs env HOME=/ "$@"
}
in_container() (exec_container "${entrypoint[@]}" "$@")

# Prints what a node says that exits with the code for bad settings.
refusal() { exits 2 in_container "${command[@]}" 2>&1; }
prints 'tls.mode is not require' refusal

install -d -o "$uid" -m 700 /etc/store
(
  cd /etc/store
  store cert ca
  store cert node n1 --address 127.0.0.1
  head -c 24 /dev/urandom | base64 >root.password
  chown "$uid" ./*
)
export STORE_TLS_MODE=require STORE_TLS_CERTIFICATE=/etc/store/n1.pem STORE_TLS_KEY=/etc/store/n1-key.pem
export STORE_TLS_AUTHORITIES=/etc/store/ca.pem
prints 'access control is not enforced' refusal

export STORE_ACCESS_ROOT_PASSWORD_FILE=/etc/store/root.password
start_node exec_container 'JAVA_TOOL_OPTIONS=-XX:MaxRAM=3g -XX:+PrintCommandLineFlags' "${entrypoint[@]}" "${command[@]}"
export XDG_CONFIG_HOME=$volume/config
in_container context add container --endpoints 127.0.0.1:7400 --ca /etc/store/ca.pem
in_container context use container
exits 7 in_container get greeting --timeout 1m
in_container login root --password-stdin --timeout 1m </etc/store/root.password
put_get_and_watch in_container
prints --cluster-name in_container kubernetes sync --help
grep -q /opt/store/lib/server/classes- "/proc/$node/maps"
in_container snapshot save backup.snapshot
stop_node
prints "-XX:MaxHeapSize=$((1536 * 1024 * 1024)) " cat /tmp/node.log
[ -d "$volume/data" ]
echo passed
