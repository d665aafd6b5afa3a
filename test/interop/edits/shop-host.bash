# Runs at each boot of a host of the shop. It installs the programs that note violations in /run/lab, which all hosts share.
# A lock ends with its process, so the locks are exact also through a power cut.
mkdir -p /run/lab /run/dev/mapper /run/dev/shm
mount --bind "$folder/../lab" /run/lab
cp -a /dev/{null,zero,urandom,fd,std*} /run/dev
cp -a /run/lab/device /run/dev/mapper/shop
mount --bind /run/dev /dev
install -d -o mysql -g mysql /var/lib/shop /run/mysqld

# Without grant tables, the server also starts in an empty folder, as Debian's does on the data that its package has made.
cat >/etc/shop.cnf <<'END'
[mysqld]
skip-grant-tables
skip-name-resolve
innodb_buffer_pool_size = 16M
innodb_log_file_size = 8M
innodb_use_native_aio = 0
END

program() { { echo '#!/bin/bash' && cat; } >"$1" && chmod 755 "$1"; }

program /usr/local/bin/note <<'END'
echo "$(date +%T.%3N) $HOSTNAME $*" >>/run/lab/notes
END

program /usr/local/bin/watched-mariadbd <<'END'
exec 9>>/run/lab/database.lock
flock -n 9 || note 'VIOLATION: the database runs twice'
[ -e /var/lib/shop/is-the-volume ] || note 'VIOLATION: the database starts without its volume'
note database starts
exec /usr/sbin/mariadbd "$@"
END

program /usr/local/bin/side-program <<'END'
exec 9>>"/run/lab/$1.lock"
flock -n 9 || note "VIOLATION: $1 runs twice"
note "$1 starts"
exec -a "side-program $*" sleep 7200
END

agent=/usr/lib/ocf/resource.d/heartbeat/Filesystem
mv $agent /usr/local/bin/Filesystem
program $agent <<'END'
mounted=/run/lab/mounted
case $1 in
  start)
    note volume starts
    touch "$mounted/$HOSTNAME"
    [ "$(ls $mounted)" = "$HOSTNAME" ] || note 'VIOLATION: the volume is mounted at both sites'
    ;;
  stop)
    note volume stops
    ! pgrep -x -r D,R,S mariadbd >/dev/null || note 'VIOLATION: the volume is stopped below the running database'
    /usr/local/bin/Filesystem stop || exit
    exec rm -f "$mounted/$HOSTNAME"
    ;;
esac
exec /usr/local/bin/Filesystem "$@"
END
