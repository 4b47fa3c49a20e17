"""slack.py PORT FILE stands in for a Slack webhook, and appends each message to the file."""

import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        with open(sys.argv[2], "ab") as messages:
            messages.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\n")

        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"ok")


HTTPServer(("127.0.0.1", int(sys.argv[1])), Webhook).serve_forever()
