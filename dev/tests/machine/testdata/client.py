"""client.py PORT… sends each local server one request at a time, with random pauses."""
import random, socket, sys, threading, time


def call(port):
    while True:
        time.sleep(random.uniform(0.3, 0.6))
        try:
            with socket.create_connection(("127.0.0.1", port)) as connection:
                connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
                connection.recv(1024)
        except ConnectionError:
            pass  # The server is still starting.


for port in sys.argv[1:]:
    threading.Thread(target=call, args=[int(port)]).start()
