# The query string is a request's work in ms.
use Time::HiRes qw(clock_gettime CLOCK_PROCESS_CPUTIME_ID);

sub {
    my $end = clock_gettime(CLOCK_PROCESS_CPUTIME_ID) + ($_[0]{QUERY_STRING} || 0) / 1e3;
    while (clock_gettime(CLOCK_PROCESS_CPUTIME_ID) < $end) {
        for (1 .. 500) {}
    }
    [200, ["Content-Length" => 2], ["ok"]]
}
