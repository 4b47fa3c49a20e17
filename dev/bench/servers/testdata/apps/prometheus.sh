# The database has 1,000 counters in 50 jobs, for the first hour of 1970.
awk 'BEGIN {
  for (pod = 0; pod < 1000; pod++)
    for (i = 0; i < 240; i++)
      printf "calls_total{job=\"j%d\",pod=\"p%d\"} %d %d\n", pod / 20, pod, i * (pod + 3) + i * i % 3, 15 * i
  print "# EOF"
}' >series.txt
promtool tsdb create-blocks-from openmetrics series.txt data

GOMAXPROCS=2 exec prometheus --config.file=/dev/null --storage.tsdb.path=data --web.listen-address="$ADDRESS"
