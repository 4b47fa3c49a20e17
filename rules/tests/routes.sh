#!/usr/bin/env bash
# Tests the routes in ../alertmanager.yml. The operator must get the alerts in its list, and the
# user's receivers must get the same alerts as without these routes, except for our info alerts.
set -euo pipefail
cd "$(dirname "$0")/.."

# Build a user's configuration by following the steps in the file. The root receiver is pagerduty,
# the user's own route sends alerts of the team "shop" to chat, and KubePodCrashLooping is added to
# the operator's list.
theirs=$(mktemp)
trap 'rm -f "$theirs"' EXIT
sed -e 's/: default$/: pagerduty/' \
	-e 's/^  - name: nobody/&\n  - name: chat/' \
	-e 's/^    # Your own routes.*/    - {receiver: chat, matchers: [team = shop]}/' \
	-e 's/^        - alertname =~ "/&KubePodCrashLooping|/' alertmanager.yml >"$theirs"

failed=
goes() { # goes CONFIGURATION RECEIVERS LABEL...
	local got
	got=$(amtool config routes test --config.file="$1" "${@:3}" 2>/dev/null) || true
	[ "$got" = "$2" ] || { echo "${*:3}: goes to ${got:-nobody, or the configuration is wrong}, not to $2" >&2; failed=1; }
}

amtool check-config alertmanager.yml
goes alertmanager.yml kernel-gossip-operator,default alertname=KernelGossipCPULimitHarmful
goes alertmanager.yml default                        alertname=KubePodCrashLooping

for alert in CPULimitHarmful CPULimitLow WaitingForCPU DroppingConnections ShortOfMemory HostTampering; do
	goes "$theirs" kernel-gossip-operator,pagerduty alertname=KernelGossip$alert
done
goes "$theirs" kernel-gossip-operator,chat      alertname=KernelGossipCPULimitHarmful team=shop
goes "$theirs" pagerduty                        alertname=KernelGossipDegraded

goes "$theirs" kernel-gossip-operator,nobody    alertname=KernelGossipCPULimitLow severity=info team=shop
goes "$theirs" kernel-gossip-operator,nobody    alertname=KernelGossipMetricsLie severity=info
goes "$theirs" nobody                           alertname=KernelGossipDegraded severity=info
goes "$theirs" kernel-gossip-operator,pagerduty alertname=CPUThrottlingHigh severity=info

goes "$theirs" kernel-gossip-operator,pagerduty alertname=KubePodCrashLooping
goes "$theirs" kernel-gossip-operator,chat      alertname=KubePodCrashLooping team=shop
goes "$theirs" pagerduty                        alertname=KubeNodeNotReady
goes "$theirs" chat                             alertname=KubeNodeNotReady team=shop
[ -z "$failed" ] || exit 1
