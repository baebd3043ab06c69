# shellcheck shell=bash
# Installs the pinned tools of the scripts in this directory.

peers=${STORE_PEERS:-$HOME/.cache/store-peers}

# Puts the Go command $1, given as PACKAGE@VERSION, on the PATH.
use_go_tool() {
  local name=${1##*/} directory
  directory=$peers/go/$(go env GOVERSION)/$name
  [ -x "$directory/${name%@*}" ] || GOBIN=$directory CGO_ENABLED=0 go install "$1"
  PATH=$directory:$PATH
}
