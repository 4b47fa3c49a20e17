GOMAXPROCS=2 exec etcd --data-dir data --log-level error --unsafe-no-fsync --listen-peer-urls http://127.0.0.1:0 \
	--listen-client-urls "http://$ADDRESS" --advertise-client-urls "http://$ADDRESS"
