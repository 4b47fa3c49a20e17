#!/bin/sh
# Prepares the mount and network namespaces for a node. Private overlays cover the directories that
# the kubelet and containerd write to, so that the machine's files stay unchanged.
set -eu
work=$1 tap=$2 node=$3 dns=$4

# Replies between pods on the bridge must pass netfilter, which translates them back to the Service's address.
bridge_setting=/proc/sys/net/bridge/bridge-nf-call-iptables
[ -e $bridge_setting ] || {
	echo "Pods can't reach Services without the kernel module br_netfilter. Run: sudo modprobe br_netfilter" >&2
	exit 1
}

mount --make-rprivate /
mount -t proc proc /proc
for target in /var/lib /var/log /opt /usr/libexec /etc; do
	layer=$work/overlay$target
	mkdir -p "$layer/upper" "$layer/work"
	mount -t overlay -o "lowerdir=$target,upperdir=$layer/upper,workdir=$layer/work" overlay "$target"
done
mount -t tmpfs tmpfs /run
mkdir /run/lock /run/containerd /run/xtables

# The kubelet writes these sysctls. Bind-mount plain files over them to protect the machine's
# settings.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
	kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
	target=/proc/sys/${setting%=*}
	[ -e "$target" ] || continue
	stand=$work/sysctl.$(basename "$target")
	echo "${setting#*=}" >"$stand"
	mount --bind "$stand" "$target"
done

# A pod with a user namespace can mount /proc only if the node has a proc mount without covered files.
mkdir /run/proc
mount -t proc proc /run/proc

ip link set lo up
ip addr add "$dns/32" dev lo
ip tuntap add dev "$tap" mode tap
ip addr add "$node/24" dev "$tap"
ip link set "$tap" up
ip route add default dev "$tap"
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 1 >$bridge_setting

mount --make-rshared / # As under systemd, mounts for pods propagate to the container runtime.
