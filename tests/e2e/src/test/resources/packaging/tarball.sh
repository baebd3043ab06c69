#!/usr/bin/env bash
# The tarball in a read-only directory with a space in its name, used through a symlink by an ordinary user.
# shellcheck source-path=SCRIPTDIR source=common.sh
source /input/common.sh

mkdir '/opt/my apps'
tar -xzf /input/store-*.tar.gz -C '/opt/my apps'
ln -s '/opt/my apps'/store-*/bin/store /usr/local/bin/store
mount --bind -o ro '/opt/my apps' '/opt/my apps'
grep -q StoreNoLeader '/opt/my apps'/store-*/conf/helm/files/alerts.yml

# The modules of a JRE, and a PATH with basic tools only: no javac and no Maven.
modules=$(/jdk/bin/java --list-modules | sed 's/@.*//' | grep -E '^java\.|^jdk\.(crypto|management|naming|net|unsupported$|zipfs)' | paste -sd,)
/jdk/bin/jlink --add-modules "$modules" --output /opt/jre
/opt/jre/bin/java -Xshare:dump >/dev/null
mkdir /opt/tools
for tool in bash find flock head mkdir mv readlink rm store; do ln -s "$(command -v "$tool")" /opt/tools; done
install -d -o 4242 -g 4242 /home/user
user=(setpriv --reuid 4242 --regid 4242 --clear-groups env -C /home/user PATH=/opt/tools:/opt/jre/bin HOME=/home/user)

"${user[@]}" store server prepare
start_node "${user[@]}" store server --config "$(echo '/opt/my apps'/store-*/conf/store.yaml)" --node.data /home/user/data
put_get_and_watch "${user[@]}" store

# Both class archives are in the user's private cache, and the node uses its archive.
prints '4242 700' stat -c '%u %a' /home/user/.cache/store
[ "$(find /home/user/.cache/store -name 'classes-*' -size +1M | wc -l)" = 2 ]
grep -q /home/user/.cache/store/archives-server "/proc/$node/maps"

# A cache directory of another user is reported and left alone.
install -d -o 4343 -m 777 /opt/cache
prints 'belongs to another user' "${user[@]}" STORE_CACHE_DIR=/opt/cache store get greeting
[ -z "$(ls -A /opt/cache)" ]

# Root with the user's HOME, as under `sudo -E`, leaves no files there.
install -d -o 4343 /home/other
prints hello env HOME=/home/other store get greeting
[ -z "$(ls -A /home/other)" ]

stop_node
echo passed
