{
  echo '@ 30 SOA ns admin 1 60 60 60 30'
  echo '@ 30 NS ns'
  echo 'ns 30 A 127.0.0.1'
  echo 'shop 30 A 127.0.0.1'
} >test.zone

cat >knot.conf <<END
server:
  rundir: $PWD
  listen: ${ADDRESS%:*}@${ADDRESS#*:}
database:
  storage: $PWD
zone:
  - domain: test
    file: $PWD/test.zone
    module: mod-onlinesign
END

exec /usr/sbin/knotd --config knot.conf
