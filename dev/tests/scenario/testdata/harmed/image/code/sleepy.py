"""Reads five datagrams per second. On cgroup v1, the exporter needs the TCP socket to find the owner of the others."""
import contextlib
import socket
import time

receiver = socket.socket(type=socket.SOCK_DGRAM)
receiver.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)
receiver.bind(("", 8080))
listener = socket.create_server(("", 8080), backlog=1000)
listener.setblocking(False)

while True:
    for _ in range(5):
        receiver.recv(512)
    time.sleep(1)
    with contextlib.suppress(BlockingIOError):
        listener.accept()[0].close()
