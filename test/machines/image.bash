#!/bin/bash
# Makes the kernel and the initramfs of the virtual machines, and in `files` what their system has beyond Debian's. Run it in a new mount
# namespace. Arguments: a folder with a Debian system, the package of geobooth, and a folder for the results.
set -euo pipefail
system=$1 package=$2
# That folder does not exist in the new system.
unset TMPDIR
cd "$3"
mkdir -p files work root
mount -t overlay overlay -o "lowerdir=$system,upperdir=files,workdir=work" root
mount --bind /dev root/dev
cp "$package" root/tmp/geobooth.deb
chroot root dpkg --install /tmp/geobooth.deb
rm root/tmp/geobooth.deb root/etc/hostname

cat >root/usr/local/sbin/lab-start <<'END'
#!/bin/bash
# Gives each interface the address that the kernel's command line has for it, and runs the lines that arrive at port 23.
for word in $(</proc/cmdline); do
  [[ $word =~ ^lab\.(eth.)=(.*) ]] || continue
  printf 'addr add %s dev %s\nlink set %s up\n' "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}" "${BASH_REMATCH[1]}"
done | ip -batch -
# QEMU empties its caches whenever the guest switches to another process, so each one gets a long time slice.
echo 200000000 >/sys/kernel/debug/sched/latency_ns
echo 40000000 >/sys/kernel/debug/sched/min_granularity_ns
echo NO_WAKEUP_PREEMPTION >/sys/kernel/debug/sched/features
socat TCP-LISTEN:23,fork,reuseaddr EXEC:/usr/local/sbin/lab-line,nofork &
END
cat >root/usr/local/sbin/lab-line <<'END'
#!/bin/bash
IFS= read -r -d '' line
sudo() { "$@"; }
export -f sudo
export HOME=/root LC_ALL=C.UTF-8
cd
bash -c "$line" </dev/null 2>&1
printf '\0%s\0' $?
END
chmod +x root/usr/local/sbin/lab-{start,line}
cat >root/etc/systemd/system/lab.service <<'END'
[Unit]
ConditionVirtualization=!container
Before=network.target network-online.target
[Service]
Type=forking
KillMode=process
ExecStart=/usr/local/sbin/lab-start
[Install]
WantedBy=multi-user.target
END
# The machines need no getty and no udev, which would take a third of an emulated boot.
chroot root systemctl --quiet enable lab
chroot root systemctl --quiet disable mariadb corosync pacemaker
chroot root systemctl --quiet mask getty.target systemd-udevd systemd-udev-trigger e2scrub_reap ldconfig timers.target
# Under emulation, Node needs half a minute to compile the daemon.
mkdir -p root/etc/systemd/system.conf.d
printf '[Manager]\nDefaultEnvironment=NODE_COMPILE_CACHE=/var/cache/node\n' >root/etc/systemd/system.conf.d/lab.conf
echo i6300esb >root/etc/modules-load.d/watchdog.conf

# DRBD would take the emulated disk for a busy one, and resynchronise it at 250 KiB/s.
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
mount -t proc proc root/proc
chroot root mariadbd --user=mysql --bootstrap <<'END'
FLUSH PRIVILEGES;
CREATE DATABASE shop;
CREATE TABLE shop.orders (id VARCHAR(40) PRIMARY KEY) ENGINE InnoDB;
CREATE USER client;
GRANT ALL ON shop.* TO client;
END

version=$(ls root/lib/modules)
chroot root mktirfs -o /tmp/initrd -m no -M no \
  --include-modules=virtio_pci,virtio_blk,virtio_net,virtio_scsi,sd_mod,crc32c_generic,ext4 "$version"
mv root/tmp/initrd .
# QEMU can start the kernel without its decompressor, which is slow under emulation.
perl -0777 -ne 'print substr($_, index($_, "\xfd7zXZ\0"))' "root/boot/vmlinuz-$version" >vmlinux.xz
xz --decompress --single-stream vmlinux.xz
