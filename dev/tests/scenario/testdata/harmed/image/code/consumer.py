"""Takes jobs of 25 ms from the Service "broker"."""
import time

import redis

from work import work

while True:
    try:
        queue = redis.Redis("broker", 8080)
        while True:
            job = queue.brpop("jobs")[1]
            work(25)
            queue.lpush(job, "done")
    except redis.ConnectionError:
        time.sleep(2)
