#!/usr/bin/env bash
# Fills the directory $2 with the jars of the checkout $1. Each subdirectory is a class path. A jar that several of them
# need is stored in the first one, and the others link to it.
set -euo pipefail

collect() {
  local jar earlier own=() shared=()
  mkdir "$2"
  for jar in "$1/"*.jar; do
    for earlier in */"${jar##*/}"; do
      if [ -f "$earlier" ] && [ ! -L "$earlier" ] && cmp -s "$jar" "$earlier"; then
        shared+=("../$earlier")
        continue 2
      fi
    done
    own+=("$jar")
  done
  [ ${#own[@]} = 0 ] || cp "${own[@]}" "$2"
  [ ${#shared[@]} = 0 ] || ln -s "${shared[@]}" "$2"
}

mkdir -p "$2"
cd "$2"
collect "$1/store-server/target/dist/lib" server
collect "$1/store-cli/target/dist/lib" cli
collect "$1/store-cli/target/dist/lib-streams" cli-streams
collect "$1/store-cli/target/dist/lib-certificates" cli-certificates
collect "$1/store-cli/target/dist/lib-templates" cli-templates
collect "$1/store-cli/target/dist/lib-migration" cli-migration
collect "$1/store-kubernetes/target/dist/lib" kubernetes
