# Every script of the test can use these functions.

# retry COMMAND… repeats a command until it succeeds. The test ends a script that takes too long.
retry() {
	until "$@"; do sleep 2; done
}

# query EXPRESSION succeeds if Prometheus has a result.
query() { curl -fsS http://127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | grep -F '"value"'; }

# cpu_cgroup PATH prints the directory of a cgroup.
cpu_cgroup() {
	if [ -d /sys/fs/cgroup/cpu ]; then echo "/sys/fs/cgroup/cpu$1/"; else echo "/sys/fs/cgroup$1/"; fi
}

# lowest_quota PATH prints the lowest quota of a cgroup and its descendants, in microseconds.
lowest_quota() {
	find "$(cpu_cgroup "$1")" \( -name cpu.max -o -name cpu.cfs_quota_us \) -exec cat {} + | grep -oE '^[0-9]+' | sort -n | sed -n 1p
}

# cpu_stat PATH KEY prints the sum of a counter over a cgroup and its descendants.
cpu_stat() {
	find "$(cpu_cgroup "$1")" -name cpu.stat -exec cat {} + | awk -v key="$2" '$1 == key { sum += $2 } END { print sum }'
}

# cgroup_of PID prints the cgroup of a container's process, without the child that crun adds.
cgroup_of() {
	grep -m 1 -E '^[0-9]+:(cpu|cpu,cpuacct|):' "/proc/$1/cgroup" | sed -E 's/^[^/]*//; s|/container$||'
}

# import_image builds the image "test" for both engines. Its containers need the options in $files.
import_image() {
	mkdir /tmp/image
	ln -s usr/lib usr/lib64 usr/bin /tmp/image
	tar -cf /tmp/image.tar -C /tmp/image .
	docker import /tmp/image.tar test
	podman import --quiet /tmp/image.tar test
}
files='--volume=/usr:/usr:ro --volume=/srv:/srv:ro'
serve='/usr/bin/python3 -S /srv/testdata/server.py'

# quadlet NAME PORT CONTAINER_SETTING SERVICE_SETTING starts a server as a quadlet.
quadlet() {
	mkdir -p /etc/containers/systemd
	printf '%s\n' '[Container]' Image=localhost/test Network=host "PodmanArgs=$files" "Exec=$serve $2 30" "$3" '[Service]' "$4" \
		>"/etc/containers/systemd/$1.container"
	systemctl daemon-reload
	systemctl start "$1"
}
