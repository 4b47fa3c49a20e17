#!/bin/busybox sh
# This is the guest's first process. The runner parses the lines that begin with KG-.
b=/bin/busybox
$b --install -s /bin
export PATH=/bin:/usr/bin HOME=/tmp
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
mount -t tmpfs tmp /tmp
echo "KG-UP $(cut -d' ' -f1 /proc/uptime) $(uname -r)"

# The runner passes its settings on the kernel command line, as kg.<name>=<value>.
asked() { tr ' ' '\n' </proc/cmdline | sed -n "s/^kg\.$1=//p"; }

disk=163840 # KiB
[ -n "$(asked load)" ] && disk=4194304 # larger than the memory, which is free because the disk is only read
for module in $(cat /modules/order); do
	case $module in
	*-brd.ko) set -- rd_nr=1 "rd_size=$disk" ;;
	*) set -- ;;
	esac
	insmod "/modules/$module" "$@" || echo "KG-MODULE $module is not loaded"
done
# Put /tmp on a disk, so that the kernel can reclaim the pages of its files.
[ -b /dev/ram0 ] && [ -z "$(asked load)" ] && mke2fs /dev/ram0 >/dev/null && mount -t ext4 /dev/ram0 /tmp

mount -t bpf bpf /sys/fs/bpf
mount -t tracefs trace /sys/kernel/tracing
mount -t debugfs debug /sys/kernel/debug
case $(asked cgroup) in
v1) # systemd's hybrid layout
	mount -t tmpfs cgroup /sys/fs/cgroup
	cd /sys/fs/cgroup && mkdir cpu,cpuacct memory unified
	ln -s cpu,cpuacct cpu
	ln -s cpu,cpuacct cpuacct
	mount -t cgroup -o cpu,cpuacct cpu,cpuacct cpu,cpuacct
	mount -t cgroup -o memory memory memory
	mount -t cgroup2 cgroup2 unified
	;;
*)
	mount -t cgroup2 cgroup2 /sys/fs/cgroup
	echo +cpu +memory >/sys/fs/cgroup/cgroup.subtree_control
	;;
esac
[ "$(asked btf)" = hidden ] && mount -t tmpfs hidden /sys/kernel/btf
ip link set lo up
# 4 is Ubuntu's default. Like Debian's 3, it makes perf_event_open require CAP_SYS_ADMIN.
echo 4 >/proc/sys/kernel/perf_event_paranoid

cd /work
/test -test.v -test.short="$(asked short | grep . || echo false)" -test.timeout="$(asked timeout)" -test.run="$(asked run)" -test.bench="$(asked bench)" -test.benchtime=1000x 2>&1
echo "KG-EXIT $? $(cut -d' ' -f1 /proc/uptime)"
sync
poweroff -f
