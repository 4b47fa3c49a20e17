# This file is sourced in new network, mount and PID namespaces. It starts a Docker engine that shares nothing with
# the machine's own engine, and builds the Compose file's images from local programs. $WORK has the exporter.
set -euo pipefail
ip link set lo up
mount -t tmpfs none /run
mount -t tmpfs none /opt # containerd creates a directory here.
mkdir /run/etc /run/etc-work
mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work /etc # Docker 20 writes a key here.

# retry COMMAND… repeats a command until it succeeds.
retry() {
	for _ in $(seq 300); do
		"$@" && return
		sleep 1
	done
	echo "This never succeeded: $*" >&2
	return 1
}

export DOCKER_HOST=unix:///run/docker.sock DOCKER_CONFIG=$WORK/client
unset DOCKER_CONTEXT
echo '{}' >"$WORK/daemon.json"
dockerd --config-file="$WORK/daemon.json" --data-root=/run/data --storage-driver=vfs \
	--exec-opt=native.cgroupdriver=cgroupfs >"$WORK/dockerd.log" 2>&1 &
engine=$!
stop_engine() {
	[ $? = 0 ] || tail -n 20 "$WORK/dockerd.log"
	docker ps -aq | xargs -r docker rm -f >/dev/null # This also removes their cgroups.
	kill $engine
	wait
	rmdir /sys/fs/cgroup/docker /sys/fs/cgroup/*/docker 2>/dev/null || true # The machine's own engine may use them.
}
trap stop_engine EXIT
retry docker info >/dev/null 2>&1

# image_of PROGRAM prints the program's image in the Compose file.
image_of() { sed -n "s/^ *image: \(.*$1:.*\)/\1/p" compose/compose.yaml; }

# with_libraries PROGRAM prints a tar archive with an installed program.
with_libraries() { { echo "$1"; ldd "$1" | grep -o '/[^ ]*'; } | tar -ch -T - 2>/dev/null; }

tar -c -C "$WORK" kernel-gossip-exporter | docker import -c 'ENTRYPOINT ["/kernel-gossip-exporter"]' - "$(image_of exporter)"
with_libraries /usr/bin/prometheus | docker import -c 'ENTRYPOINT ["/usr/bin/prometheus"]' \
	-c 'CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]' - "$(image_of prometheus)"
with_libraries /bin/sh | docker import -c 'CMD ["/bin/sh", "-c", "while :; do :; done"]' - busy
