#!/bin/bash
# Makes `root.img`, the root disk of the machines, and in `files` what it has beyond Debian's system. Run it in a new mount namespace.
# Arguments: a folder with a Debian system, the package of geobooth, a folder for the results, and for DRBD 9 a folder with its modules.
set -euo pipefail
system=$1 package=$2 here=$(dirname "$0")
# That folder does not exist in the new system.
unset TMPDIR
cd "$3"
mkdir -p files work root
mount -t overlay overlay -o "lowerdir=$system,upperdir=files,workdir=work" root
mount --bind /dev root/dev
mount -t proc proc root/proc
mv "$package" root/tmp/geobooth.deb
chroot root dpkg --install /tmp/geobooth.deb
rm root/tmp/geobooth.deb root/etc/hostname
mkdir -p root/usr/lib/modules
cp -a /usr/lib/uml/modules/. root/usr/lib/modules
if [ $# = 4 ]; then
  kernel=$(ls /usr/lib/uml/modules)
  rm "root/usr/lib/modules/$kernel/kernel/drivers/block/drbd/drbd.ko"
  install -D -m 644 -t "root/usr/lib/modules/$kernel/updates" "$4"/*.ko
  chroot root depmod "$kernel"
fi

cp "$here/shell.pl" root/usr/local/sbin
cat >root/usr/local/sbin/lab-start <<'END'
#!/bin/bash -e
# The kernel passes the unknown words of its command line to the first process.
. <(grep -z ^lab_ /proc/1/environ | tr '\0' '\n')
ip -batch - <<LINES
addr add $lab_address/24 dev vec0
link set vec0 up
route add default via $lab_gateway
addr add 10.9.0.1/30 dev vec1
link set vec1 up
LINES
# The device mapper lets a test make a disk fail.
modprobe dm-mod
for disk in ubdb ubdc; do dmsetup create --noudevsync $disk --table "0 $(</sys/block/$disk/size) linear /dev/$disk 0"; done
END
chmod +x root/usr/local/sbin/lab-start
cat >root/etc/systemd/system/lab.service <<'END'
[Unit]
ConditionVirtualization=uml
Before=network.target network-online.target
[Service]
KillMode=process
WorkingDirectory=/root
ExecStartPre=/usr/local/sbin/lab-start
ExecStart=perl /usr/local/sbin/shell.pl serve 10.9.0.1
[Install]
WantedBy=multi-user.target
END
chroot root systemctl --quiet enable lab
chroot root systemctl --quiet disable mariadb corosync pacemaker
# Starting a process is expensive, so the machines boot without what they do not need.
chroot root systemctl --quiet mask getty.target timers.target modprobe@.service systemd-{udevd,udev-trigger,binfmt,logind} e2scrub_reap ldconfig logd
# With this script, disabling MariaDB would reload systemd three times.
rm root/etc/init.d/mariadb
# machine.bash turns the panic into a reset.
echo 'options softdog nowayout=0 soft_margin=20 soft_panic=1' >root/etc/modprobe.d/softdog.conf
echo softdog >root/etc/modules-load.d/softdog.conf

# DRBD would take the disk for a busy one, and resynchronise it at 250 KiB/s.
echo 'global { usage-count no; } common { disk { c-plan-ahead 0; c-min-rate 0; resync-rate 20M; } }' >root/etc/drbd.d/global_common.conf
# A small redo log keeps the copies of the data short. The client of the tests connects from outside.
cat >root/etc/mysql/mariadb.conf.d/90-lab.cnf <<'END'
[mariadbd]
bind-address = 0.0.0.0
skip-name-resolve
innodb_log_file_size = 8M
innodb_buffer_pool_size = 32M
loose_innodb_buffer_pool_size_max = 32M
END
chroot root mariadbd --user=mysql --bootstrap <<'END'
FLUSH PRIVILEGES;
CREATE USER client;
GRANT ALL ON shop.* TO client;
END

umount root/dev root/proc
mke2fs -q -t ext4 -E lazy_itable_init=0 -d root root.img 2G
