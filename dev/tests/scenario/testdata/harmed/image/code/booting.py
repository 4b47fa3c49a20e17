"""booting.py MS PORT: a server that needs MS ms of CPU time before it listens. The query string is a request's work in ms."""
import http.server
import sys

from work import work


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        work(float(self.path.partition("?")[2] or 0))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(*_):
        pass


work(float(sys.argv[1]))
http.server.ThreadingHTTPServer(("", int(sys.argv[2])), Page).serve_forever()
