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
    mkfs.ext4) echo e2fsprogs ;;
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

# These functions put the programs of package $1 on the PATH. It comes from conda-forge as NAME=VERSION, from PyPI as
# NAME==VERSION, or from npm as NAME@VERSION.
use() { use_package install_conda_package "$1"; }
use_pypi() { use_package install_pypi_package "$1"; }
use_npm() { use_package install_npm_package "$1"; }

# Puts package $2 on the PATH. On first use, function $1 installs it into a directory of its own.
use_package() {
  local directory=${STORE_PEERS:-$HOME/.cache/store-peers}/lint/${2//[=@\/]/-}
  if [ ! -f "$directory/installed" ]; then
    rm -rf "$directory"
    "$1" "$2" "$directory"
    touch "$directory/installed"
  fi
  PATH=$directory/bin:$PATH
}

install_conda_package() {
  need micromamba
  micromamba create -q -y -p "$2" -c conda-forge "$1"
}

# Only the package's programs get on the PATH, because the environment's Python would hide the machine's.
install_pypi_package() {
  need python3
  python3 -m venv "$2/venv"
  "$2/venv/bin/pip" -q --disable-pip-version-check install "$1"
  mkdir "$2/bin"
  find "$2/venv/bin" -type f -executable -not -name 'pip*' -not -name 'python*' -exec ln -s -t "$2/bin" {} +
}

install_npm_package() {
  need npm
  npm install --silent --no-audit --no-fund --global --prefix "$2" "$1"
}

# Fails unless command $3... prints version $2 or a newer one. $1 is the product's name.
require_version() {
  local output found=
  if output=$("${@:3}" 2>&1) && [[ $output =~ (^|$'\n')(javac\ |Apache\ Maven\ |go\ version\ go|Python\ |v)([0-9]+(\.[0-9]+)*) ]]; then
    found=${BASH_REMATCH[3]}
  fi
  [ -n "$found" ] && printf '%s\n' "$2" "$found" | sort -C -V && return
  fail "$1: ${found:-not found} (expected: $2 or newer); install it, so that '${*:3}' reports that version"
}

# Installs those of the programs $1... that are missing. Debian 12's toolchains are too old, so it only checks their versions.
need() {
  local program packages missing=()
  for program in "$@"; do
    case $program in
      javac) require_version JDK 25 "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -version && continue ;;
      mvn) require_version Maven 3.10 mvn -B --version && continue ;;
      go) require_version Go 1.27 go version && continue ;;
      python3) require_version Python 3.15 python3 --version && continue ;;
      npm) require_version Node.js 26 node --version && continue ;;
    esac
    if is_installed "$program"; then continue; fi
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
      lint) echo gcc git go micromamba npm python3 ;;
      console) echo chromium-headless-shell npm nginx openssl python3 ;;
      integration) echo tc setpriv ;;
      essential | clients | e2e) echo gcc git go micromamba pgrep python3 ;;&
      essential | faults | compat | kubernetes | e2e) echo curl gcc git jq mkfs.ext4 openssl setpriv tc ;;&
      compat | e2e) echo dig etcdctl nginx npm promtool python3 redis-server ;;&
      compat) echo clickhouse-server go micromamba patroni postgresql python3-consul python3-etcd3 ;;
      kubernetes) echo go micromamba promtool ;;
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
