#!/usr/bin/env bash
# Runs scenario $1 on a copy-on-write view of this machine's root file system, with package $2 and the scripts in /input.
# The scenario has its own mounts, processes and loopback network. All of them, and every change to a file, end with it.
set -euo pipefail

if [ "$(id -u)" != 0 ]; then
  echo "this test installs packages in a mount namespace; run it as root"
  exit 1
fi
if [ $$ != 1 ]; then exec unshare --mount --net --pid --fork --kill-child bash "$0" "$@"; fi

ip link set lo up
mkdir layers
mount -t tmpfs tmpfs layers
mkdir layers/{upper,work,root}
root=$PWD/layers/root
mount -t overlay overlay -o "lowerdir=/,upperdir=$PWD/layers/upper,workdir=$PWD/layers/work" "$root"
mount -t proc proc "$root/proc"
# Without the host's /run, nothing can reach its service manager.
for directory in dev run tmp; do mount -t tmpfs -o mode=1777 tmpfs "$root/$directory"; done
cp -a /dev/{null,zero,random,urandom} "$root/dev"
ln -s /proc/self/fd "$root/dev/fd"

mkdir -m 755 "$root/input" "$root/jdk"
mount --bind -o ro "$JAVA_HOME" "$root/jdk"
install -m 644 "${0%/*}"/*.sh "$2" "$root/input"
cd /
exec chroot "$root" env -i PATH=/jdk/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin STORE_TIMEOUT=2m bash "/input/$1"
