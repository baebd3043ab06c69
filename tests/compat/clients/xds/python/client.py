"""Calls xds:///SERVICE as instructed on standard input, one JSON object per line, and reports which instances responded."""
import json
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import grpc

channel = grpc.insecure_channel("xds:///" + sys.argv[1])


def call(order):
    method = channel.unary_unary("/test.Names/" + order.get("method", "Who"))
    headers = [(name, value) for name, value in order.get("headers", {}).items()]
    try:
        return method(b"", metadata=headers, timeout=order.get("timeout", 20)).decode()
    except grpc.RpcError as e:
        return e.code().name


for line in sys.stdin:
    order = json.loads(line)
    answers, first, last = Counter(), {}, {}
    if "seconds" in order:
        end = time.time() + order["seconds"]
        while time.time() < end:
            answer = call(order)
            answers[answer] += 1
            last[answer] = time.time()
            first.setdefault(answer, last[answer])
            time.sleep(0.002)
    else:
        with ThreadPoolExecutor(order.get("at_once", 1)) as threads:
            answers.update(threads.map(lambda i: call(order), range(order["calls"])))
    print(json.dumps({"answers": answers, "first": first, "last": last}), flush=True)
