"""An HTTP server with eight processes. A request for /N/M waits M ms for a backend, and uses N ms of CPU time."""
import os
import socket
import time

from work import work

listener = socket.create_server(("", 8080))
for _ in range(3):
    os.fork()
while True:
    with listener.accept()[0] as c:
        if request := c.recv(9999):
            cpu, backend = (int(word or 0) for word in (request.split()[1] + b"/").split(b"/")[1:3])
            if backend:
                time.sleep(backend / 1e3)
            work(cpu)
            c.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")
