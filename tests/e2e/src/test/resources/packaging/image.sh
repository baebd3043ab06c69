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

start_node exec_container 'JAVA_TOOL_OPTIONS=-XX:MaxRAM=3g -XX:+PrintCommandLineFlags' "${entrypoint[@]}" "${command[@]}"
put_get_and_watch in_container
prints --cluster-name in_container kubernetes sync --help
grep -q /opt/store/lib/server/classes- "/proc/$node/maps"
in_container snapshot save backup.snapshot
stop_node
prints "-XX:MaxHeapSize=$((1536 * 1024 * 1024)) " cat /tmp/node.log
[ -d "$volume/data" ]
echo passed
