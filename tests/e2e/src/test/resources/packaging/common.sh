# shellcheck shell=bash
# Assertions and steps that the scenarios share.
set -Eeuo pipefail
umask 022
cd /tmp
trap 'echo "FAILED: ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2; tail -n 30 /tmp/node.log >&2' ERR

# Runs the command after $1, and requires that it succeeds and prints the text $1.
prints() {
  local output
  output=$("${@:2}" 2>&1) && [[ $output == *"$1"* ]] && return
  printf 'expected "%s" from: %s\ngot: %s\n' "$1" "${*:2}" "$output" >&2
  return 1
}

# Runs the command after $1, and requires the exit code $1.
exits() {
  local code=0
  "${@:2}" || code=$?
  [ "$code" = "$1" ]
}

# Replaces this shell by the command after `--`, for which the root is read-only except for the directories before `--`.
exec_read_only() {
  # shellcheck disable=SC2016 # expanded by the inner shell
  exec unshare --mount bash -ec '
    while [ "$1" != -- ]; do
      mount --bind "$1" "$1"
      shift
    done
    mount -o remount,bind,ro /
    cd "$PWD"
    exec "${@:2}"' - "$@"
}

# Starts the command in the background as process `node`, and waits for its client port.
start_node() {
  "$@" >>/tmp/node.log 2>&1 &
  node=$!
  until (: <>/dev/tcp/127.0.0.1/7400) 2>/dev/null; do
    kill -0 "$node"
    sleep 0.2
  done
}

stop_node() {
  kill "$node"
  wait "$node"
}

# Uses the node through the command line that the arguments start.
put_get_and_watch() {
  "$@" put greeting hello
  prints hello "$@" get greeting
  prints hello "$@" watch greeting --rev 1 --limit 1
}
