"""client.py DIRECTORY NAMESPACE... loads the ready pods of the namespaces. DIRECTORY has their Unix sockets.

It prints a line for each request that needs a response: the start, the workload, the seconds, and "ok" or the error.
"""
import functools
import http.client
import json
import os
import queue
import random
import smtplib
import socket
import ssl
import subprocess
import sys
import threading
import time
import uuid

import grpc
import h2.connection
import h2.events
import psycopg2
import pymysql
import redis

PORT = 8080
TIMEOUT = 10
MAX_IDLE = 25
QUESTION = b"\0\1\0\0\0\1\0\0\0\0\0\0" + b"\1a\4test\0" + b"\0\1\0\1"
ONE_WAY = object()  # the result of a request that has no response
directory, *namespaces = sys.argv[1:]
started = time.time()


def pooled(connect, use):
    idle = functools.cache(lambda ip: queue.LifoQueue())

    def request(ip):
        try:
            used, connection = idle(ip).get_nowait()
        except queue.Empty:
            used = 0
        if time.time() - used > MAX_IDLE:
            connection = connect(ip)
        use(connection)
        idle(ip).put((time.time(), connection))

    return request


def connect_tcp(ip):
    return socket.create_connection((ip, PORT), TIMEOUT)


def draw_work(heavy_share=0.04):
    return 40 if random.random() < heavy_share else 5


def call(connection, path, body=None, status=200):
    connection.request("POST" if body else "GET", path() if callable(path) else path, body)
    response = connection.getresponse()
    response.read()
    assert response.status == status


def get(path, reuse=True, **details):
    def use(connection):
        call(connection, path, **details)
        if not reuse:
            connection.close()

    return pooled(lambda ip: http.client.HTTPConnection(ip, PORT, timeout=TIMEOUT), use)


def get_https(ip):
    call(http.client.HTTPSConnection(ip, PORT, timeout=TIMEOUT, context=unverified), "/")


def get_http2(path):
    def connect(ip):
        protocol = h2.connection.H2Connection()
        protocol.initiate_connection()
        return connect_tcp(ip), protocol

    def use(pair):
        connection, protocol = pair
        headers = [(":method", "GET"), (":path", path), (":scheme", "http"), (":authority", "a")]
        protocol.send_headers(protocol.get_next_available_stream_id(), headers, end_stream=True)
        while True:
            connection.sendall(protocol.data_to_send())
            data = connection.recv(4096)
            assert data
            if any(isinstance(e, h2.events.StreamEnded) for e in protocol.receive_data(data)):
                return

    return pooled(connect, use)


def exchange(text, at_once=1):
    def use(connections):
        for connection in connections:
            connection.sendall(text)
        for connection in connections:
            assert connection.recv(512)

    return pooled(lambda ip: [connect_tcp(ip) for _ in range(at_once)], use)


def send_datagrams(count, text, answered=False, paced=False):
    def request(ip):
        with socket.socket(type=socket.SOCK_DGRAM) as connection:
            connection.settimeout(5)
            connection.connect((ip, PORT))
            for i in range(count):
                connection.send(text)
                if paced and i % 20 == 0:
                    time.sleep(0.002)
            if not answered:
                return ONE_WAY
            for _ in range(count):
                connection.recv(512)

    return request


def send_mail(ip):
    with smtplib.SMTP(ip, PORT, "b.test", TIMEOUT) as connection:
        connection.sendmail("a@b.test", "c@d.test", "Subject: a\n\nb")


def ask_zookeeper(ip):
    with connect_tcp(ip) as connection:
        connection.sendall(b"srvr")
        assert connection.recv(4096)


def connect_postgres(ip):
    connection = psycopg2.connect(host=ip, port=PORT, user="a", dbname="postgres")
    connection.autocommit = True
    return connection


def query_postgres(connection):
    report = "select customer, sum(price) from orders group by 1 order by 2 desc limit 5"
    update = f"update orders set price = price + 1 where id = {random.randint(1, 100000)}"
    connection.cursor().execute(report if random.random() < 0.06 else update)


@functools.cache
def connect_broker(ip):
    return redis.Redis(ip, PORT)


def await_job(_):
    broker = connect_broker(addresses["broker"])
    job = uuid.uuid4().hex
    broker.lpush("jobs", job)
    assert broker.brpop(job, 30)


@functools.cache
def connect_grpc(ip):
    return grpc.insecure_channel(f"{ip}:{PORT}", [("grpc.enable_http_proxy", 0)]).unary_unary("/a/b")


def call_grpc(ip):
    connect_grpc(ip)(b"%d" % draw_work(0.05), TIMEOUT)


def draw_chart():
    return "/query?db=a&q=select+mean(v)+from+m" + ("+group+by+host" if random.random() < 0.2 else "+where+host='h1'")


def unreported(request):
    def send(ip):
        request(ip)
        return ONE_WAY

    return send


unverified = ssl._create_unverified_context()
query_sql = pooled(
    lambda ip: pymysql.connect(unix_socket=f"{directory}/{ip}.sock", read_timeout=TIMEOUT),
    lambda connection: connection.cursor().execute(f"select benchmark({draw_work() * 450}, md5('a'))"),
)
get_mixed = get(lambda: f"/?{draw_work()}")
get_heavier = get(lambda: f"/?{draw_work(0.05)}")
get_route = get(lambda: f"/{draw_work(0.05)}", reuse=False)
get_report = unreported(get("/1/3000", reuse=False))  # Its time would hide what the pages lose.
get_page = exchange(b"GET /12 HTTP/1.1\r\n\r\n", at_once=8)
send_logs = send_datagrams(1000, b"<14>Jan  2 10:00:00 web app: " + 300 * b"x", paced=True)


def during(first_minute, last_minute, request):
    def send(ip):
        return request(ip) if first_minute <= (time.time() - started) / 60 < last_minute else ONE_WAY

    return send


def at_random(per_second):
    return lambda: random.expovariate(per_second)


def every(seconds):
    return lambda: seconds


def in_slot(second):
    return lambda: 3 - (time.time() - second) % 3


LOADS = {
    "healthy": [
        ("syslog", at_random(1.5), send_datagrams(100, b"<13>app: a line")),
        ("statsd", at_random(1.5), send_datagrams(100, b"hits:1|c\n" * 20)),
        ("node-exporter", every(15), get("/metrics")),  # Two replicas of Prometheus scrape it.
        ("node-exporter", every(15), get("/metrics")),
        ("slow-exporter", every(30), get("/?200")),
        ("jvm", at_random(3), get_mixed),
        ("memcached", at_random(5), exchange(b"get a\r\n")),
    ],
    "harmed": [
        ("puma", at_random(6), get_mixed),
        ("mariadb", at_random(6), query_sql),
        ("unbound", at_random(2), send_datagrams(40, QUESTION, answered=True)),
        ("webhook", at_random(0.1), get_http2("/?120")),
        ("node", at_random(8), get_mixed),
        ("java", at_random(6), get_mixed),
        ("redis", at_random(10), exchange(b"incr a\r\n")),
    ],
    "twins": [
        ("slow-scrapes", every(30), get("/130", reuse=False)),
        ("fast-scrapes", every(15), get("/28", reuse=False)),
        ("slow-server", every(1.03), get("/35", reuse=False)),
        ("lossy-syslog", every(2.11), send_logs),
        ("ample-syslog", every(2.11), send_logs),
        ("batching-receiver", at_random(5), send_datagrams(10, b"hits:1|c")),
        ("slow-route", at_random(5), get_route),
        ("slow-route", every(5), get_report),
        ("ample-slow-route", at_random(5), get_route),
        ("ample-slow-route", every(5), get_report),
        ("sensitive-webhook", at_random(0.1), get_http2("/?120")),
        ("ample-webhook", at_random(0.1), get_http2("/?120")),
        ("sensitive-consumer", at_random(0.2), await_job, 8),
    ],
    "calm": [
        ("postfix", at_random(0.5), send_mail),
        ("chrony", at_random(5), send_datagrams(1, b"\x23" + bytes(39) + b"12345678", answered=True)),
        ("sleepy-receiver", at_random(2), send_datagrams(100, b"hits:1|c")),
        ("squid", at_random(4), get("/", status=403)),
        ("blackbox", every(15), get("/probe?module=http&target=127.0.0.1:8080/metrics"), 3),
        ("pushgateway", at_random(2), get("/metrics/job/a", body="b 1\n")),
        ("zookeeper", at_random(2), ask_zookeeper),
        ("registry", at_random(3), get("/v2/")),
    ],
    "slow": [
        ("postgres", at_random(12), pooled(connect_postgres, query_postgres)),
        ("login", at_random(0.5), get("/login")),
        ("slow-boot", at_random(6), get_heavier),
        ("crash-loop", at_random(3), get_heavier),
        ("syslog-ng", at_random(1), send_datagrams(400, b"<13>app: a line")),
        ("consumer", at_random(0.2), await_job, 8),
        ("tls", at_random(2), get_https),
        ("bind", at_random(1.5), send_datagrams(40, QUESTION, answered=True)),
        ("grpc", at_random(5), call_grpc),
        ("starman", at_random(5), get_heavier),
        ("influxdb", at_random(4), get(draw_chart)),
    ],
    "incident": [
        ("outage", at_random(3), get("/?2")),
        ("outage", every(2.03), during(3, 13, get("/?300"))),
        ("spike", at_random(3), get("/?2")),
        ("spike", every(2.03), during(3, 5, get("/?300"))),
        ("calm", at_random(3), get("/?2")),
        ("strict", every(1.013), get("/?90")),
        ("ample-strict", every(1.013), get("/?90")),
        ("collapsed", at_random(14), get("/", reuse=False)),
        ("long-polls", at_random(2), get("/", reuse=False)),
        ("ample-gunicorn", at_random(14), get("/", reuse=False)),
    ],
    "prefork": [
        ("alone", in_slot(0.02), get_page),
        ("beside-two", in_slot(1.02), get_page),
        ("beside-hog", in_slot(2.02), get_page),
    ],
    "crowded": [
        ("fanout", at_random(8), get("/")),
        ("victim", at_random(6), get_mixed),
    ],
}


def read_addresses():
    found = {}
    for pod in json.loads(subprocess.check_output("kubectl get pods -A -l app -o json".split()))["items"]:
        meta = pod["metadata"]
        is_ready = any(c["type"] == "Ready" and c["status"] == "True" for c in pod["status"].get("conditions", []))
        if is_ready and meta["namespace"] in namespaces and "deletionTimestamp" not in meta:
            found[meta["labels"]["app"]] = pod["status"]["podIP"]
    return found


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def measure(name, request, ip):
    began = time.time()
    result = "ok"
    try:
        if request(ip) is ONE_WAY:
            return
    except Exception as error:
        result = type(error).__name__
    os.write(1, f"{began:.3f} {name} {time.time() - began:.4f} {result}\n".encode())


def load(name, pause, request, at_once=1):
    time.sleep(random.random() * pause())
    while True:
        time.sleep(pause())
        if ip := addresses.get(name):
            for _ in range(at_once):
                spawn(measure, name, request, ip)


addresses = {}
for namespace in namespaces:
    for arguments in LOADS[namespace]:
        spawn(load, *arguments)
while True:
    addresses = read_addresses()
    time.sleep(15)
