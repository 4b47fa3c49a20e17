"""Uses the throttled servers. Every five seconds, prints the mean seconds of each server's slowest 1% as JSON."""
import contextlib
import json
import random
import socket
import statistics
import threading
import time

TIMEOUT = 5
BURST = 150
QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0" + b"\4shop\4test\0" + b"\0\1\0\1"


def get_page(address):
    with socket.create_connection((address, 8000), TIMEOUT) as connection, connection.makefile("rb") as response:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return response.read().endswith(b"ok\n")


def resolve_names(address):
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(TIMEOUT)
        connection.connect((address, 5353))
        for _ in range(BURST):
            connection.send(QUERY)
        return all(connection.recv(512) for _ in range(BURST))


SERVERS = {"throttled-php": get_page, "unlimited-php": get_page, "throttled-dns": resolve_names}
durations = {name: [] for name in SERVERS}


def visit(name, address):
    while True:
        began = time.monotonic()
        with contextlib.suppress(OSError):
            if SERVERS[name](address):
                durations[name].append(time.monotonic() - began)
        time.sleep(max(0, began + random.uniform(0.8, 1.2) - time.monotonic()))


def slowest(seconds):
    return statistics.mean(sorted(seconds, reverse=True)[: len(seconds) // 100 + 1])


for server in SERVERS:
    threading.Thread(target=visit, args=[server, socket.gethostbyname(server)], daemon=True).start()
while True:
    time.sleep(5)
    print(json.dumps({name: slowest(seconds) for name, seconds in durations.items() if seconds}), flush=True)
