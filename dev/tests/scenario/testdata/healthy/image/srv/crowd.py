"""Opens more connections at once than the accept queues of the given servers hold."""
import contextlib
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

BURST = 10


def get(address):
    with contextlib.suppress(OSError), socket.create_connection((address, 8000), timeout=5) as connection:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        connection.makefile("rb").read()


addresses = BURST * [socket.gethostbyname(name) for name in sys.argv[1:]]
with ThreadPoolExecutor(len(addresses)) as pool:
    while True:
        list(pool.map(get, addresses))
        time.sleep(2)
