"""Uses each server once per second, and checks the responses. Prints the totals as JSON every five seconds."""
import functools
import http.client
import json
import socket
import ssl
import threading
import time
from contextlib import closing

import paho.mqtt.client
import pika
import psycopg2
import pymysql

TIMEOUT = 10
resolve = functools.cache(socket.gethostbyname)

# Each of these generators does one operation per step, and yields whether the response was right.


def web(host, port, path="/index.html", body=None, expect=b"ok\n", reuse=1, tls=False):
    connect = http.client.HTTPConnection
    if tls:  # The certificate is self-signed.
        connect = functools.partial(http.client.HTTPSConnection, context=ssl._create_unverified_context())
    while True:
        with closing(connect(host, port, timeout=TIMEOUT)) as connection:
            for _ in range(reuse):
                connection.request("POST" if body else "GET", path, body)
                response = connection.getresponse()
                yield expect in response.read() and response.status == 200


def sql(connect, table):
    while True:
        with closing(connect()) as connection, connection.cursor() as cursor:
            cursor.execute(f"CREATE TABLE IF NOT EXISTS {table} (item text)")
            for _ in range(4):
                cursor.execute(f"INSERT INTO {table} VALUES (repeat('x', 1000))")
                connection.commit()
                yield cursor.rowcount == 1


def postgresql(host, port, table):
    return sql(lambda: psycopg2.connect(host=host, port=port, user="app", dbname="postgres"), table)


def mariadb(host):
    return sql(lambda: pymysql.connect(host=host, user="app", database="shop"), "orders")


def lines(host, port, request, last_line, greeting=b""):
    with socket.create_connection((host, port), TIMEOUT) as connection, connection.makefile("rb") as responses:
        connection.sendall(greeting)
        while True:
            connection.sendall(request)
            yield last_line in responses


def amqp(host):
    with pika.BlockingConnection(pika.ConnectionParameters(host)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.queue_declare("orders")
        while True:
            channel.basic_publish("", "orders", b"ok")
            yield channel.basic_get("orders", auto_ack=True)[2] == b"ok"


def mqtt(host):
    client = paho.mqtt.client.Client()
    client.connect(host)
    client.loop_start()
    while True:
        message = client.publish("orders", "ok", qos=1)
        message.wait_for_publish(TIMEOUT)
        yield message.is_published()


def dns(host, port):
    query = b"\0\1\1\0\0\1\0\0\0\0\0\0" + b"\4shop\4test\0" + b"\0\1\0\1"
    while True:
        with socket.socket(type=socket.SOCK_DGRAM) as connection:
            connection.settimeout(TIMEOUT)
            connection.sendto(query, (host, port))
            yield connection.recv(512).endswith(socket.inet_aton("192.0.2.1"))


SERVERS = {
    "apache": lambda host: web(host, 8081),
    "busybox": lambda host: web(host, 8089),
    "caddy": lambda host: web(host, 8443, reuse=3, tls=True),
    "dnsmasq": lambda host: dns(host, 5353),
    "etcd": lambda host: web(host, 2379, "/v3/kv/put", '{"key": "b2s=", "value": "b2s="}', b"revision", reuse=100),
    "fanout": lambda host: web(host, 8090, reuse=10),
    "gunicorn": lambda host: web(host, 8087),
    "haproxy": lambda host: web(host, 8083, reuse=10),
    "lighttpd": lambda host: web(host, 8084),
    "mariadb": mariadb,
    "memcached": lambda host: lines(host, 11211, b"set order 0 0 2\r\nok\r\n", b"STORED\r\n"),
    "mosquitto": mqtt,
    "nats": lambda host: lines(host, 4222, b"PONG\r\nPUB orders 2\r\nok\r\n", b"ok\r\n", b"CONNECT {}\r\nSUB orders 1\r\n"),
    "nginx": lambda host: web(host, 8082),
    "nodejs": lambda host: web(host, 15001, reuse=100),
    "pgbouncer": lambda host: postgresql(host, 6432, "orders"),
    "php-fpm": lambda host: web(host, 8086),
    "postgresql": lambda host: postgresql(host, 5432, "invoices"),
    "prometheus": lambda host: web(host, 9090, "/api/v1/query?query=up==0", expect=b'"result":[]', reuse=100),
    "rabbitmq": amqp,
    "redis": lambda host: lines(host, 6379, b"SET order ok\r\n", b"+OK\r\n"),
    "tomcat": lambda host: web(host, 8080, reuse=10),
    "unbound": lambda host: dns(host, 5354),
    "uwsgi": lambda host: web(host, 8085),
}
totals = {name: {"served": 0, "failed": 0, "lastError": ""} for name in SERVERS}
statsd = socket.socket(type=socket.SOCK_DGRAM)


def use(name):
    while True:
        try:
            for is_right in SERVERS[name](resolve(name)):
                assert is_right, "wrong response"
                totals[name]["served"] += 1
                # Like many applications, the client sends metrics to a port on which no agent listens.
                statsd.sendto(b"requests:1|c", ("127.0.0.1", 8125))
                time.sleep(1)
        except Exception as error:
            totals[name]["failed"] += 1
            totals[name]["lastError"] = f"{time.strftime('%T')} {error!r}"
            time.sleep(1)


for server in SERVERS:
    threading.Thread(target=use, args=[server], daemon=True).start()
    time.sleep(1 / len(SERVERS))
while True:
    time.sleep(5)
    print(json.dumps(totals), flush=True)
