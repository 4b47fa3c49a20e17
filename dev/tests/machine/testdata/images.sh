# Builds the images of the Compose file from local programs.

# image_of PROGRAM prints the program's image in the Compose file.
image_of() { sed -n "s/^ *image: \(.*$1:.*\)/\1/p" packaging/compose/compose.yaml; }

tar -c -C bin kernel-gossip-exporter | docker import -c 'ENTRYPOINT ["/kernel-gossip-exporter"]' - "$(image_of exporter)"

{ echo /usr/bin/prometheus && ldd /usr/bin/prometheus | grep -o '/[^ ]*'; } | tar -ch -T - |
	docker import -c 'ENTRYPOINT ["/usr/bin/prometheus"]' \
		-c 'CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]' - "$(image_of prometheus)"
docker tag "$(image_of exporter)" exporter
