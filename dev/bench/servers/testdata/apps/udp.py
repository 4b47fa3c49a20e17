"""Echoes each datagram after 250 µs of work."""
import os
import socket
import time

SO_RCVBUFFORCE = 33

host, port = os.environ["ADDRESS"].split(":")
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)  # The backlog must not be dropped.
server.bind((host, int(port)))

while True:
    query, client = server.recvfrom(64)
    end = time.perf_counter() + 250e-6
    while time.perf_counter() < end:
        pass
    server.sendto(query, client)
