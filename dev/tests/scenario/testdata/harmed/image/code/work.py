import time


def work(ms):
    end = time.thread_time() + ms / 1e3
    while time.thread_time() < end:
        sum(range(2000))
