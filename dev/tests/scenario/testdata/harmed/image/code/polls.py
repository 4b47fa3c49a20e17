import time


def application(_, start_response):
    time.sleep(8)
    start_response("200 OK", [("Content-Length", "2")])
    return [b"ok"]
