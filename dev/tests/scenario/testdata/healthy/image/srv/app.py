import time


def application(environment, respond):
    respond("200 OK", [("Content-Length", "3")])
    return [b"ok\n"]


def slow(environment, respond):
    time.sleep(0.1)
    return application(environment, respond)
