# Runs the guide's Compose file beside a throttled container, and then an exporter with Docker's defaults.
. testdata/engine.sh

# The copy has the same relative paths as a checkout.
mkdir "$WORK/packaging"
cp -r compose "$WORK/packaging"
cp -r ../rules "$WORK"
cd "$WORK"
if [ "$(docker version -f '{{.Server.Version}}' | cut -d. -f1)" -lt 23 ]; then
	sed -i 's/cap_add: .*/cap_add: [SYS_ADMIN]/' packaging/compose/compose.yaml # as its comment says
fi
command -v docker-compose >/dev/null && COMMAND=${COMMAND/docker compose/docker-compose}
$COMMAND

query() { curl -fsS --noproxy '*' http://127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | grep -F '"value"'; }

busy=$(docker run -d --cpus=0.05 busy)
workload="namespace=\"localhost\",workload=\"/docker/$busy\",workload_kind=\"Cgroup\""
retry query "kernel_gossip_cpu_throttled_periods_total{$workload} > 0"
query 'kernel_gossip_exporter_probe_attached{probe="requests"} == 1'
query 'absent(kernel_gossip_exporter_cgroups_hidden)'
curl -fsS --noproxy '*' http://127.0.0.1:9090/api/v1/rules | grep -o KernelGossipCPULimitHarmful

echo "The advice changes the limit."
${UPDATE/ID/${busy:0:12}}
retry query "kernel_gossip_cpu_limit_cores{$workload} == 0.12"

echo "An exporter with Docker's defaults says what to change, even if it measures its own limit."
docker run -d --name=defaults --cpus=1 -p 127.0.0.1:9000:9955 "$(cd packaging && image_of exporter)" --profile=production
is_blind() { curl -fs --noproxy '*' http://127.0.0.1:9000/metrics | grep -x 'kernel_gossip_exporter_cgroups_hidden 1'; }
retry is_blind
docker logs defaults 2>&1 | grep -F -e --volume=/sys/fs/cgroup:/sys/fs/cgroup:ro
