"""Makes gRPC clients in several languages call one service concurrently, changes its instances and policy, and checks the results.

drive.py MEMBER STORE NAME=COMMAND...
MEMBER is the address of a member that is not killed. Each COMMAND starts one client.
"""
import os
import subprocess
import sys
import time
from statistics import median

import balancing
from cluster import SERVICE, Backend, Cluster
from orders import Clients, failures, share

STEERED = """
subsets: {old: {tags: [v1]}, new: {tags: [v2]}}
routes:
  - name: slow
    match: {path: /test.Names/Slow}
    targets: [{subset: old}]
    timeout: 300ms
  - name: beta
    match: {headers: {beta: "yes"}}
    targets: [{subset: new}]
  - name: canary
    targets: [{subset: old, weight: 95}, {subset: new, weight: 5}]
retry: {attempts: 4}
breaker: {maxRequests: 20}
"""
SIDES = """
subsets: {left: {tags: [left]}, right: {tags: [right]}}
routes: [{targets: [{subset: %s}]}]
"""
EJECTION = "ejection: {afterFailures: 5, time: 60s}"
ROUNDS = 9
# Clients back off between connection attempts.
BACK_OFF_SECONDS = 120
FAIL_OVER = {"python", "node"}


def none_failed(answers):
    return failures(answers) == 0


def steering(cluster, clients):
    cluster.publish(STEERED)
    time.sleep(2)
    clients.step("routing by header", lambda answers: set(answers) == {"d"}, calls=100, headers={"beta": "yes"})
    clients.step("weights of 95 to 5, within 2 points", lambda answers: abs(share(answers, "d") - 5) <= 2,
                 calls=2000, at_once=4)
    clients.step("a slow call times out", lambda answers: set(answers) == {"DEADLINE_EXCEEDED"}, calls=2, method="Slow")
    clients.step("the circuit breaker limits concurrent calls", lambda answers: answers.get("UNAVAILABLE", 0) > 20,
                 calls=60, at_once=60, method="Nap")
    broken = Backend(cluster, "broken", broken=True)
    clients.step("retries hide a failing instance", none_failed, calls=300)

    cluster.publish(EJECTION)
    time.sleep(1)
    clients.order(seconds=3)
    # grpc-java does not get the outlier ejection settings.
    clients.step("a failing instance is ejected", none_failed, calls=200,
                 but={"java": lambda answers: 0 < failures(answers) < 100})
    broken.leave()


def changes(cluster, clients):
    """Measures the time from a write until calls reflect it."""
    for side in ["left", "right"]:
        Backend(cluster, side, side)
    cluster.publish(SIDES % "right")
    time.sleep(1)
    times = {}

    def measure(what, change, came):
        written = []

        def during():
            time.sleep(0.2)
            written.append(change())

        for name, reply in clients.order(during, seconds=0.8).items():
            at = came(reply)
            ms = float("inf") if at is None else max(0, 1000 * (at - written[0]))
            times.setdefault((name, what), []).append(ms)

    for i in range(ROUNDS):
        measure("a changed policy", lambda: cluster.publish(SIDES % "left"), lambda reply: reply["first"].get("left"))
        new = []
        measure("a new instance", lambda: new.append(Backend(cluster, f"new{i}", "left")) or new[0].written,
                lambda reply: reply["first"].get(f"new{i}"))
        measure("the loss of an instance", lambda: new[0].leave(), lambda reply: reply["last"].get(f"new{i}"))
        cluster.publish(SIDES % "right")
        time.sleep(0.5)
    for (name, what), ms in sorted(times.items(), key=lambda item: item[0][1]):
        clients.judge(name, f"{what} takes effect after", median(ms) < 1000, f"{median(ms):.0f} ms, median of {ROUNDS}")


def losses(cluster, clients, instances, store):
    # Node.js reports a call in flight as CANCELLED or INTERNAL when its server stops.
    cluster.publish("retry: {attempts: 4, on: [unavailable, cancelled, internal]}")
    time.sleep(1)

    def dies():
        time.sleep(1)
        instances["b"].die()

    clients.step("an instance dies, and no call fails", none_failed, during=dies, seconds=2)
    instances["b"].leave()
    clients.step("a member is killed, and no call fails", none_failed, seconds=5,
                 during=lambda: subprocess.run([store, "cluster", "kill", "1"], check=True, stdout=subprocess.DEVNULL))
    # The others stay with their member, because they do not know the ipv4: target that lists all members.
    follows(clients, Backend(cluster, "meanwhile"), "fails over to another member", FAIL_OVER & set(clients.running))
    subprocess.run([store, "cluster", "restart", "1"], check=True, stdout=subprocess.DEVNULL)
    follows(clients, Backend(cluster, "late"), "gets updates again once its member is back", clients.running)

    subprocess.run([store, "cluster", "destroy", "--yes"], check=True, stdout=subprocess.DEVNULL)
    subprocess.run([store, "cluster", "start", "--base-port", os.environ["BASE_PORT"], "--wait", "3m"],
                   check=True, stdout=subprocess.DEVNULL)
    follows(clients, Backend(cluster, "anew"), "follows a new cluster with lower revisions", clients.running)


def follows(clients, instance, what, names):
    """Checks that the named clients start calling a new instance."""
    heard = {}
    while not set(names) <= set(heard) and time.time() < instance.written + BACK_OFF_SECONDS:
        for name, reply in clients.order(seconds=0.5).items():
            if instance.name in reply["first"]:
                heard.setdefault(name, reply["first"][instance.name] - instance.written)
    for name in sorted(names):
        clients.judge(name, what, name in heard, f"after {heard.get(name, 0):.1f} s")


def main():
    cluster, store = Cluster(sys.argv[1]), sys.argv[2]
    instances = {name: Backend(cluster, name, "v2" if name == "d" else "v1") for name in "abcd"}
    commands = dict(argument.split("=", 1) for argument in sys.argv[3:])
    clients = Clients({name: f"exec {command} {SERVICE}" for name, command in commands.items()})
    # The first call also loads the xDS library, which takes long on a busy machine.
    clients.step("all instances are called", lambda answers: set(answers) == set("abcd"), calls=200, timeout=60)
    steering(cluster, clients)
    balancing.check(cluster, clients, instances)
    changes(cluster, clients)
    losses(cluster, clients, instances, store)
    clients.end()
    print("failed: " + ", ".join(clients.failed) if clients.failed else "all as documented", flush=True)
    os._exit(1 if clients.failed else 0)


if __name__ == "__main__":
    main()
