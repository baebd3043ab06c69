#!/usr/bin/env bash
# The life cycle of the Debian package: install, secure, back up, upgrade while the node runs, remove, purge, reinstall.
# shellcheck source-path=SCRIPTDIR source=common.sh
source /input/common.sh

# Replaces this shell by a unit's command, with the unit's user, environment and writable directories. systemd does not run here.
exec_unit() {
  local key value user command writable=()
  unset "${!STORE_@}"
  set -a
  while IFS='=' read -r key value; do
    # shellcheck disable=SC1090 # the unit names the file
    case $key in
      User) user=$value ;;
      UMask) umask "$value" ;;
      Environment) export "${value?}" ;;
      EnvironmentFile) source "${value#-}" ;;
      StateDirectory) writable+=("/var/lib/$value") ;;
      CacheDirectory) writable+=("/var/cache/$value") ;;
      ReadWritePaths) writable+=("${value#-}") ;;
      ExecStart) read -ra command <<<"$value" ;;
    esac
  done <"/lib/systemd/system/$1"
  cd /
  exec_read_only "${writable[@]}" -- setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs "${command[@]}"
}
back_up() (exec_unit store-backup.service)
backups() { find /var/backups/store -type f | sort; }
stored() { find /var/lib/store /var/backups/store -type f -exec sha256sum {} + | sort; }
class_path() { tr '\0:' '\n' <"/proc/$node/cmdline" | grep '\.jar$'; }
releases() { find /usr/lib/store/releases -mindepth 1 -maxdepth 1 | wc -l; }

# Minimal Debian images tell dpkg to skip man pages.
rm -f /etc/dpkg/dpkg.cfg.d/*
# Otherwise each run of dpkg would index all man pages of the machine.
rm -f /var/lib/man-db/auto-update

# The JDK of the tests need not come from a package. This one declares it to dpkg, as the packages of Debian and Adoptium do.
mkdir -p jdk/DEBIAN
cat >jdk/DEBIAN/control <<END
Package: test-jdk
Version: 1
Architecture: all
Maintainer: Store maintainers <maintainers@store.invalid>
Provides: java-runtime-headless (= $(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' /jdk/release))
Description: the JDK in /jdk
END
dpkg-deb --build jdk jdk.deb
dpkg -i jdk.deb

package=$(echo /input/store_*.deb)
prints 'systemctl enable --now store' dpkg -i "$package"
prints /usr/sbin/nologin getent passwd store
prints 'store 700' stat -c '%U %a' /var/lib/store
prints 'root:store 750' stat -c '%U:%G %a' /etc/store
prints '.SS store snapshot save' zcat /usr/share/man/man1/store.1.gz
prints _complete_store bash -c 'source /usr/share/bash-completion/completions/store && complete -p store'

# The server's class archive takes long to create, and the tarball's scenario covers it.
echo 'STORE_SERVER_JVM_OPTS="-Xshare:auto -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"' >>/etc/store/store.env
store cert ca --dir /etc/store
store cert node n1 --address 127.0.0.1 --dir /etc/store
chown store /etc/store/n1-key.pem
sed -i '/^#tls:/,$s/^#//' /etc/store/store.yaml
export STORE_CA=/etc/store/ca.pem STORE_ENDPOINTS=127.0.0.1:7400
start_node exec_unit store.service
prints store stat -c %U "/proc/$node"
put_get_and_watch store
prints --cluster-name store kubernetes sync --help

store token create admin --role administrator >/tmp/admin.token
export STORE_TOKEN=@/tmp/admin.token
store access mode enforce

# Without a token the backup fails and deletes nothing. With one, it keeps the newest two.
sed -i 's/KEEP=14/KEEP=2/; s/^#STORE_CA/STORE_CA/' /etc/store/backup.env
store snapshot save /tmp/earlier.snapshot
for day in 1 2 3; do install -o store -m 600 /tmp/earlier.snapshot "/var/backups/store/store-2020010${day}T000000Z.snapshot"; done
exits 7 back_up
[ "$(backups | wc -l)" = 3 ]
store token create backup --role operator >/etc/store/backup.token
sed -i 's/^#STORE_TOKEN/STORE_TOKEN/' /etc/store/backup.env
back_up
[ "$(backups | wc -l)" = 2 ]
[ "$(backups | head -n 1)" = /var/backups/store/store-20200103T000000Z.snapshot ]
[ -s "$(backups | tail -n 1)" ]
prints 'store 600' stat -c '%U %a' "$(backups | tail -n 1)"

# The next version has other names for its jars, so dpkg deletes those that the node was started with.
dpkg-deb --raw-extract "$package" next
sed -i 's/^Version: .*/&.1/' next/DEBIAN/control
rm next/DEBIAN/md5sums
for jar in next/usr/lib/store/package/lib/server/*.jar; do mv "$jar" "${jar%.jar}.1.jar"; done
for jar in next/usr/lib/store/package/lib/*/*.jar; do
  [ -e "$jar" ] || ln -sf "../server/$(basename "$jar" .jar).1.jar" "$jar"
done
dpkg-deb -Znone --build next next.deb
rm -r next
prints "Run 'systemctl restart store' on one server at a time" dpkg -i next.deb
class_path | xargs ls >/dev/null
prints hello store get greeting
grep -q KEEP=2 /etc/store/backup.env

stop_node
start_node exec_unit store.service
prints /usr/lib/store/releases/ class_path
exits 1 grep -v '\.1\.jar$' <(class_path)
store put upgraded yes
stop_node

# The next run of the package's scripts deletes the unused releases. It also reports a tarball that hides the package.
[ "$(releases)" = 2 ]
install /dev/null /usr/local/bin/store
prints '/usr/local/bin/store belongs to another installation' dpkg -i next.deb
rm /usr/local/bin/store
[ "$(releases)" = 1 ]

before=$(stored)
cp /etc/store/store.{yaml,env} /tmp
prints 'Kept the data in /var/lib/store' dpkg --remove store
[ ! -e /usr/lib/store ]
[ ! -L /usr/bin/store ]
[ -f /etc/store/store.yaml ]
dpkg --purge store
[ ! -e /etc/store/store.yaml ]
[ "$(stored)" = "$before" ]

chown root /var/backups/store
prints 'chown -R store:store /var/backups/store/' dpkg -i next.deb
cp /tmp/store.{yaml,env} /etc/store
start_node exec_unit store.service
prints yes store get upgraded
stop_node
echo passed
