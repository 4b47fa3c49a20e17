#!/usr/bin/env bash
# prepare.sh DIRECTORY writes the files that the groups calm and slow find in /shared. Run it inside the cluster's network.
set -euo pipefail
cd "$1"
chmod 777 .

openssl req -x509 -newkey rsa:4096 -nodes -keyout key.pem -out cert.pem -subj /CN=a 2>/dev/null
awk 'BEGIN { for (i = 0; i < 150000; i++) printf "%d GET /item/%d 200 %f\n", i, rand() * 1e6, rand() }' >big.log
head -c 50000 big.log >small.log

as_nobody() { setpriv --reuid 65534 --regid 65534 --clear-groups "$@"; }
as_nobody /usr/lib/postgresql/*/bin/initdb -D pg -A trust -U a --locale C
echo 'host all all all trust' >>pg/pg_hba.conf
as_nobody /usr/lib/postgresql/*/bin/postgres --single -D pg postgres <<END
create table orders as select i id, i % 500 customer, random() * 100 price, md5(i::text) note from generate_series(1, 100000) i;
create unique index on orders(id);
alter table orders set (autovacuum_vacuum_scale_factor = 0.002, autovacuum_analyze_scale_factor = 0.002);
analyze;
END

mkdir influx
cat >influx.conf <<END
reporting-enabled = false
bind-address = "127.0.0.1:18088"
[meta]
dir = "influx/meta"
[data]
dir = "influx/data"
wal-dir = "influx/wal"
[http]
bind-address = "127.0.0.1:18086"
END
influxd -config influx.conf 2>/dev/null &
influx=(curl --fail --silent --show-error --noproxy '*')
"${influx[@]}" --retry 30 --retry-delay 1 --retry-connrefused 127.0.0.1:18086/query --data-urlencode 'q=create database a'
awk 'BEGIN { for (i = 0; i < 60000; i++) printf "m,host=h%d v=%f %d\n", i % 60, rand(), 1700000000 + i }' |
	"${influx[@]}" '127.0.0.1:18086/write?db=a&precision=s' --data-binary @-
kill $!
wait

cp -r /etc/postfix postfix
cat >postfix/main.cf <<END
compatibility_level = 3.6
myhostname = a.test
mydestination =
queue_directory = /tmp/spool
data_directory = /tmp/data
mynetworks = 0.0.0.0/0
default_transport = discard
inet_protocols = ipv4
maillog_file = /dev/stdout
smtpd_peername_lookup = no
alias_maps =
END
postconf -c postfix -F '*/*/chroot = n'
sed -i 's/^smtp  *inet/8080 inet/' postfix/master.cf

chmod -R a+rX .
