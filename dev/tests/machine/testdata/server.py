"""server.py PORT MILLISECONDS answers each request after that much CPU time."""
import socket, sys, time

port, milliseconds = map(int, sys.argv[1:])
listener = socket.create_server(("127.0.0.1", port))

while True:
    connection, _ = listener.accept()
    with connection:
        connection.recv(1024)
        end = time.thread_time() + milliseconds / 1000
        while time.thread_time() < end:
            pass
        connection.sendall(b"HTTP/1.0 200 OK\r\n\r\n")
