# Benchmarks, long measurements, recordings and pictures. The Makefile in the root directory includes this file.
BENCHSTAT := go run golang.org/x/perf/cmd/benchstat@v0.0.0-20260908200009-22c9c6c9d4da

.PHONY: screenshots
# Draw the operator's page for a recording into docs/images. make generate draws the plugin's output, which needs no browser.
screenshots: ## draw the findings page
	$(call need,chromium fonts-dejavu-core)
	go -C dev test -vet=off -count=1 ./pictures/findings -out '$(CURDIR)/docs/images/findings.png'

.PHONY: dashboards-pictures
# Draw every dashboard panel with Grafana's libraries into bin/dashboards, and list those that are cut, empty or unreadable
# (RUN=node selects, IMAGES=1 makes the pictures in docs/images instead).
dashboards-pictures: ## draw the dashboards
	$(call need,chromium)
	@command -v npm >/dev/null || .ci/need nodejs npm # it may be another than Debian's
	cd dev && go run ./pictures/cmd/dashboards $(if $(RUN),-run '$(RUN)') $(if $(IMAGES),-images ../docs/images)

# In rounds, not by -count, so that all variants meet the same noise.
.PHONY: bench
# Benchmark the probes on this kernel into bin/bench.txt, as root (RUN=Read selects, ROUNDS=6, BENCHTIME=300ms, BASELINE=file
# compares with an earlier result).
bench: ## measure the cost of each probe
	go test -c -o bin/bpf.test ./bpf
	for round in $$(seq $(or $(ROUNDS),6)); do $(SUDO) bin/bpf.test -test.run '^$$' -test.bench '$(or $(RUN),.)' -test.benchtime $(or $(BENCHTIME),300ms) || exit 1; done | tee bin/bench.txt
	$(BENCHSTAT) $(BASELINE) bin/bench.txt

.PHONY: bench-beside
# Benchmark the exporter, cAdvisor and node_exporter with 250 pods, first steady and then under churn; takes 15 minutes, as root
# (CONTAINERS=20, LENGTH=2m shortens the churn, BASELINE=path adds another version of the exporter; each option turns off publishing).
bench-beside: build ## compare the cost with cAdvisor and node_exporter
	$(call need,prometheus-node-exporter)
	cd dev && go build -o ../bin/ ./bench/cmd/exporters ./testbed/cmd/load && go -C bench/cadvisor build -ldflags '-s -w' -o ../../../bin/cadvisor .
	cd dev && $(SUDO) ../bin/exporters $(if $(CONTAINERS),-containers $(CONTAINERS)) $(if $(LENGTH),-length $(LENGTH)) $(if $(BASELINE),-baseline '$(abspath $(BASELINE))')

.PHONY: bench-busy
# Benchmark the capacity that a Go service, Redis, nginx and PostgreSQL lose; takes 30 minutes on an idle machine, as root
# (RESULTS=1 publishes the run, RUN=redis/short selects loads,
# VARIANTS="--profile=lean '--profile=production --no-collector.birth'" sets the exporters' flags, LENGTH=6m for each load and
# variant, BASELINE=directory adds the exporter of another checkout).
bench-busy: ## measure the throughput that busy servers lose
	$(call need,redis-server nginx wrk postgresql iproute2 runc busybox-static)
	cd dev && go build -o ../bin/ ./bench/cmd/busy
	$(if $(BASELINE),go -C '$(BASELINE)/dev' build -o '$(CURDIR)/bin/busy-baseline' ./bench/cmd/busy)
	cd dev && $(SUDO) env PATH="$$PATH:/usr/sbin" ../bin/busy $(if $(RESULTS),-publish) $(if $(BASELINE),-baseline ../bin/busy-baseline) $(if $(RUN),-run '$(RUN)') $(if $(LENGTH),-length $(LENGTH)) -- $(VARIANTS)

.PHONY: bench-churn
# Benchmark the operator with 1,000 Deployments, after three hours and after a week of 2,000 Jobs an hour; takes 20 minutes
# (OPERATOR=path measures another version).
bench-churn: ## measure the operator in a large cluster
	cd dev && go test ./bench/churn -bench . -benchtime 1x -timeout 0 $(if $(OPERATOR),-operator '$(abspath $(OPERATOR))')

.PHONY: soak
# Check that the exporter's memory stays flat while 10 cgroups per second are created and removed, as root (LENGTH=60m).
soak: ## check that the exporter's memory stays flat
	cd dev && $(AS_ROOT) go test ./bench/soak -count=1 -v -timeout 0 -length $(or $(LENGTH),60m)

.PHONY: kills
# Kill and upgrade both programs at random under load, and check that nothing is lost, as root (LENGTH=10m).
kills: ## kill and upgrade both programs under load
	cd dev && $(AS_ROOT) LENGTH=$(LENGTH) go test ./tests/kills -count=1 -v -timeout 60m

TRACES := dev/bench/whatif/testdata
.PHONY: bench-whatif
# Measure the accuracy of predicted limits on this kernel and write docs/development/results.md; takes an hour on a quiet
# machine, as root (SEEDS=1).
bench-whatif: ## measure the accuracy of predicted limits
	cd dev && go build -o ../bin/whatif ./bench/cmd/whatif
	for seed in $(or $(SEEDS),1 2); do $(SUDO) bin/whatif -traces bin/traces-$$seed.txt -seed $$seed && gzip -9nc bin/traces-$$seed.txt >$(TRACES)/$$seed.txt.gz || exit 1; done
	@$(MAKE) --no-print-directory eval-whatif

.PHONY: bench-whatif-pod
# Measure that accuracy in a pod, with periodic loads too; takes 50 minutes (SEED=21, BUSY=1 competes with the machine's other
# work).
bench-whatif-pod: ## measure that accuracy in a pod
	cd dev && go build -o ../bin/whatif ./bench/cmd/whatif
	$(SUDO) bin/whatif -pod $(if $(BUSY),-busy) -seed $(or $(SEED),21) -traces bin/pod.txt && gzip -9nc bin/pod.txt >$(TRACES)/$(if $(BUSY),busy,pod)/$(or $(SEED),21).txt.gz
	@$(MAKE) --no-print-directory eval-whatif

.PHONY: bench-servers
# Compare the findings and the recommended limits of nine real servers with their clients' latency, into bin/servers; takes 16
# minutes, as root (SEED=1, RESULTS=1 publishes the run).
bench-servers: build ## compare findings with real servers' latency
	$(call need,default-jre-headless etcd-server gunicorn haproxy knot nginx nodejs openssl php-fpm php-mbstring php-parsedown php-twig prometheus prometheus-node-exporter puma python3-django redis-server ruby-sidekiq tomcat10-user xz-utils)
	cd dev && $(AS_ROOT) go test ./bench/servers -run '^$$' -bench Servers -benchtime 1x -timeout 0 -seed $(or $(SEED),1)
ifdef RESULTS
	cp bin/servers/results.json bin/servers/periods.txt.gz dev/bench/servers/testdata
	cd dev && go test ./bench/servers -run NeedsFile -update
	@$(MAKE) --no-print-directory eval-whatif
	cd dev && go test ./bench/servers -update
endif

.PHONY: bench-sampling
# Compare the delay of a server whose requests are only sampled with its client's latency; takes 9 minutes, as root.
bench-sampling: build ## compare a sampled delay with the client's latency
	$(call need,etcd-server nginx prometheus prometheus-node-exporter)
	cd dev && $(AS_ROOT) go test ./bench/servers -run '^$$' -bench Sampling -benchtime 1x -timeout 0

.PHONY: bench-busy-servers
# Compare the findings of two busy servers and a small neighbor with their clients' latency, into bin/servers; takes 7 minutes,
# as root (RESULTS=1 publishes the run).
bench-busy-servers: build ## compare findings on a busy node with the clients' latency
	$(call need,etcd-server nodejs prometheus prometheus-node-exporter python3 redis-server)
	cd dev && $(AS_ROOT) go test ./bench/servers -run '^$$' -bench BusyNode -benchtime 1x -timeout 0
ifdef RESULTS
	cp bin/servers/results.json bin/servers/periods.txt.gz dev/bench/servers/testdata/busy
	cd dev && go test ./bench/servers -update
endif

.PHONY: eval-whatif
eval-whatif: ## evaluate the recorded runs again
	cd dev && go run ./bench/cmd/whatif evaluate

.PHONY: record
# Record five minutes of a cluster for the dashboards' tests, as root.
record: ## record a cluster for the dashboards' tests
	@$(MAKE) --no-print-directory e2e RECORD=$(CURDIR)/dashboards/testdata

.PHONY: record-answers update-answers
# Record the kernel's data about real programs, and update internal/tools/recorded/ANSWERS.md; takes two hours on a quiet machine,
# as root (RUN='unseen harmed workloads' selects one scenario). A failed scenario still leaves its recording.
record-answers: ## record the kernel data that make test replays
	@status=0; for run in $(if $(RUN),'$(RUN)','harmed workloads' 'healthy software'); do \
		$(MAKE) --no-print-directory e2e RUN="$$run" TAPES=internal/tools/recorded/testdata || status=1; \
	done; \
	$(MAKE) --no-print-directory update-answers $(if $(RUN),,LIVE=1) && exit $$status
# Replay the recordings, and write internal/tools/recorded/ANSWERS.md (LIVE=1 also requires the warnings of the recorded cluster).
update-answers: ## write the answers for the recorded workloads
	@status=0; \
	go test -vet=off ./internal/tools/recorded -update || status=1; \
	go -C dev test -vet=off ./tests/recorded -update $(if $(LIVE),-live) || status=1; \
	exit $$status

.PHONY: record-incident
# Record 24 minutes of harmed, harmless and fixed workloads for the dashboards, as root.
record-incident: build ## record harmed and fixed workloads
	cd dev && go build -o ../bin/ ./testbed/cmd/incident
	$(AS_ROOT) bin/incident

.PHONY: test-accuracy
# Measure the causes of 20 spikes and of waits for a CPU, and the reported latency of nine kinds of servers; takes 25 minutes on a
# quiet machine, as root.
test-accuracy: ## measure the accuracy of delays and their causes
	$(call need,gcc libc6-dev default-jdk-headless python3)
	@command -v node >/dev/null || .ci/need nodejs
	$(AS_ROOT) go -C dev test ./tests/why -count=1 -v -timeout 20m -run '^Test(Spikes|Groups)$$' -spikes 20 -groups
	$(AS_ROOT) go test ./bpf -count=1 -v -timeout 30m -run '^TestAccuracyOfRequests$$' -requests 1000
