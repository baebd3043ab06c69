# shellcheck shell=bash
# The functions that the scripts of this directory share. They run in the root of the checkout.
export DEBIAN_FRONTEND=noninteractive npm_config_update_notifier=false PYTHONDONTWRITEBYTECODE=1

fail() {
  echo "$0: $*" >&2
  exit 1
}

# Succeeds if $1 is one of $2...
contains() {
  local item
  for item in "${@:2}"; do [ "$item" != "$1" ] || return 0; done
  return 1
}

# Sets `selected` to the stages that the arguments name, in the order of `stages`. No argument selects all of them.
# shellcheck disable=SC2154 # Each script defines `stages`.
select_stages() {
  local stage
  for stage in "$@"; do
    case $stage in
      --list) printf '%s\n' "${stages[@]}" && exit ;;
      -h | --help) sed -n '1d; /^#/!q; s/^# //p' "${usage_file:-.ci/${0##*/}}" && echo "Stages: ${stages[*]}" && exit ;;
    esac
    contains "$stage" "${stages[@]}" || { echo "$0: unknown stage '$stage' (expected: ${stages[*]})" >&2 && exit 2; }
  done
  selected=()
  for stage in "${stages[@]}"; do
    if [ $# -eq 0 ] || contains "$stage" "$@"; then selected+=("$stage"); fi
  done
}

# Runs the function of `stage`, appends its output to file $1 under the heading $2, and sets `code` to its exit code.
# shellcheck disable=SC2034 # The caller reads `code`.
run_logged() {
  # In an `if` or before `||`, bash would ignore `set -e` throughout the stage.
  set +e
  (
    set -e
    echo "== $2, $(date -u +%FT%TZ)"
    "stage_${stage%%/*}"
  ) 2>&1 | tee -a "$1"
  code=$?
  set -e
}

is_installed() {
  case $1 in
    javac) [[ $("${JAVA_HOME:+$JAVA_HOME/bin/}javac" -version 2>&1) =~ javac\ ([0-9]+) ]] && ((BASH_REMATCH[1] >= 17)) ;;
    go) [[ $(go version) =~ go1\.([0-9]+) ]] && ((BASH_REMATCH[1] >= 26)) ;;
    clickhouse-server) [ -x /usr/sbin/clickhouse-server ] ;;
    postgresql) compgen -G '/usr/lib/postgresql/*/bin/postgres' ;;
    python3-*) dpkg -s "$1" ;;
    *) command -v "$1" ;;
  esac >/dev/null 2>&1
}

debian_packages_of() {
  case $1 in
    chromium-headless-shell) echo chromium-headless-shell fonts-dejavu-core ;;
    deb-systemd-helper) echo init-system-helpers ;;
    dig) echo bind9-dnsutils ;;
    etcd) echo etcd-server ;;
    etcdctl) echo etcd-client ;;
    gcc) echo gcc libc6-dev ;;
    javac) echo openjdk-17-jdk-headless ;;
    mkfs.ext4) echo e2fsprogs ;;
    mvn) echo maven ;;
    nginx) echo nginx-light ;;
    patroni) echo patroni python3-etcd ;;
    pgrep) echo procps ;;
    promtool) echo prometheus ;;
    qemu-img) echo qemu-utils ;;
    qemu-system-x86_64) echo qemu-system-x86 ;;
    setpriv) echo util-linux ;;
    ip | tc) echo iproute2 ;;
    *) echo "$1" ;;
  esac
}

# Puts the conda-forge package $1, given as NAME=VERSION, on the PATH.
use() {
  local directory=${STORE_PEERS:-$HOME/.cache/store-peers}/lint/${1/=/-}
  if [ ! -f "$directory/installed" ]; then
    need micromamba
    rm -rf "$directory"
    micromamba create -q -y -p "$directory" -c conda-forge "$1"
    touch "$directory/installed"
  fi
  PATH=$directory/bin:$PATH
}

# Installs those of the programs $1... that are missing.
need() {
  local program packages missing=()
  for program in "$@"; do
    if is_installed "$program"; then continue; fi
    if [ "$program" = go ]; then
      use go-nocgo=1.26.3
      # The race detector needs cgo, which this package turns off by default.
      export CGO_ENABLED=1 CC=gcc
      continue
    fi
    if [ "$program" = micromamba ]; then fail "$program was not found; install a current release, and put it on the PATH"; fi
    read -ra packages <<<"$(debian_packages_of "$program")"
    contains "${packages[0]}" "${missing[@]}" || missing+=("${packages[@]}")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$EUID" != 0 ] || ! is_installed apt-get; then fail "install these Debian packages or their equivalents: ${missing[*]}"; fi
  apt-get update -qq
  install_without_services "${missing[@]}"
}

# Debian starts a package's server unless this policy script forbids it. The tests start their own. A machine's own policy stays.
install_without_services() (
  policy=/usr/sbin/policy-rc.d
  if [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  apt-get install -y -qq --no-install-recommends "$@"
)

# Prints the programs that the stages $1... of .ci/run need.
programs_of() {
  local name
  for name in "$@"; do
    [ "$name" = report ] || echo javac mvn
    case ${name/scenarios/e2e} in
      lint) echo gcc git micromamba npm ;;
      console) echo chromium-headless-shell npm nginx openssl python3-venv ;;
      integration) echo tc setpriv ;;
      essential | clients | e2e) echo gcc git go micromamba pgrep ;;&
      essential | faults | compat | kubernetes | e2e) echo curl gcc git jq mkfs.ext4 openssl setpriv tc ;;&
      compat | e2e) echo dig etcdctl nginx npm promtool python3-venv redis-server ;;&
      compat) echo clickhouse-server micromamba patroni postgresql python3-consul python3-etcd3 ;;
      kubernetes) echo micromamba promtool ;;
      e2e) echo adduser deb-systemd-helper ;;
      report) echo git python3 ;;
    esac
  done | xargs
}

need_programs_of() {
  local programs
  read -ra programs <<<"$(programs_of "$@")"
  need "${programs[@]}"
}

# STORE_SEED, which the browser tests read, also replaces the fixed seeds of the Java tests.
maven() { mvn -B -ntp ${STORE_SEED:+"-Dstore.seed=$STORE_SEED"} "$@"; }

find_reports() {
  find . \( -name node_modules -o -path ./target \) -prune -o -path '*/target/*-reports/TEST-*.xml' -exec "$@" {} +
}

# Runs Maven with the arguments $2..., and copies the reports to directory $1, since the next build replaces them.
maven_tests() {
  local directory=$1
  shift
  rm -rf "$directory"
  find_reports rm
  # Failsafe would report an earlier run's failure again in a module that runs no process test now.
  rm -f {.,*}/*/target/failsafe-reports/failsafe-summary*.xml
  maven "$@"
  mkdir -p "$directory"
  find_reports cp --parents -t "$directory"
}
