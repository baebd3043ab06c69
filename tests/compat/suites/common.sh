# shellcheck shell=bash
# The common part of the scripts that run a ZooKeeper client's own test suite. Such a script defines `download` and `run_tests`,
# and calls `main "$@"`. `run_tests` leaves JUnit XML reports in $RESULTS, which are compared with the script's exceptions.txt.
suites=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
here=$(dirname "$(readlink -f "$0")")
SERVERS=$suites/servers
export STORE=${STORE:-$suites/../../../bin/store} PYTHONDONTWRITEBYTECODE=1

main() {
  export SERVER=store
  if [ "${1:-}" = --zookeeper ]; then SERVER=zookeeper; fi
  if [ -z "${SUITE_WORK:-}" ]; then prepare_and_isolate "$@"; else run_and_check "$@"; fi
}

# Some tests connect to fixed addresses, such as port 2181. In a network namespace with only loopback, they reach no other program.
prepare_and_isolate() {
  SUITE_WORK=$(mktemp -d)
  trap 'rm -rf "$SUITE_WORK"' EXIT
  RESULTS=$(mktemp -d -t "${here##*/}-$SERVER.XXXXXX")
  export SUITE_WORK RESULTS
  download
  "$SERVERS" install
  echo "reports and logs: $RESULTS"
  local namespaces=(--net)
  [ "$(id -u)" = 0 ] || namespaces+=(--map-root-user)
  exec unshare "${namespaces[@]}" "$here/run" "$@"
}

run_and_check() {
  if [ "$SERVER" = zookeeper ]; then shift; fi
  ip link set lo up
  trap clean_up EXIT
  cd "$SUITE_WORK" || exit
  run_tests "$@"
  python3 "$suites/check.py" "$here/exceptions.txt" "$SERVER" "$RESULTS" ${1:+--partial}
}

clean_up() {
  jobs -pr | xargs -r kill || true
  "$SERVERS" destroy || true
  rm -rf "$SUITE_WORK"
}

# Prints the tests that exceptions.txt leaves out.
omitted_tests() { awk '$1 == "omitted" { print $2 }' "$here/exceptions.txt"; }
