<?php
function cpu_seconds() {
    $usage = getrusage();
    return $usage['ru_utime.tv_sec'] + $usage['ru_stime.tv_sec'] + ($usage['ru_utime.tv_usec'] + $usage['ru_stime.tv_usec']) / 1e6;
}

$end = cpu_seconds() + 0.03;
while (cpu_seconds() < $end);
echo "ok\n";
