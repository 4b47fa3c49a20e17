"""Reads datagrams in batches, and waits five seconds for a backend after each. Most datagrams overflow during that wait.

On cgroup v1, the exporter needs the TCP socket to find the owner of a dropped datagram.
"""
import contextlib
import socket
import time

WORK_SECONDS = 0.025

receiver = socket.socket(type=socket.SOCK_DGRAM)
receiver.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)
receiver.bind(("", 8080))
listener = socket.create_server(("", 8080), backlog=1000)
listener.setblocking(False)

while True:
    for _ in range(20):
        receiver.recv(512)

    done = time.process_time() + WORK_SECONDS
    while time.process_time() < done:
        pass

    time.sleep(5)
    with contextlib.suppress(BlockingIOError):
        listener.accept()[0].close()
