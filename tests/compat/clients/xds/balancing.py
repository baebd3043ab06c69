"""Tests each load-balancing policy."""
import time

from orders import share

# A client skips a policy that it does not support, and uses the next one that the cluster lists: round robin.
LEAST_REQUESTS = {"java", "go"}


def evenly(answers):
    return len(answers) == 4 and max(answers.values()) - min(answers.values()) <= 6


def check(cluster, clients, instances):
    def policy(text):
        cluster.publish(text)
        time.sleep(1)

    policy("balancing: round-robin")
    clients.step("round robin", evenly, calls=400)
    policy("balancing: random")
    clients.step("random, which falls back to round robin", evenly, calls=400)
    policy("{balancing: round-robin, slowStart: 30s}")
    clients.step("slow start, which is ignored", evenly, calls=400)

    instances["d"].tell(weight=300)
    policy("balancing: weighted")
    clients.step("weights of 100, 100, 100 and 300", lambda answers: abs(share(answers, "d") - 50) <= 7, calls=1000)
    instances["d"].tell(weight=100)

    instances["d"].slow = 0.5
    policy("balancing: least-requests")
    fewer = {name: lambda answers: share(answers, "d") < 15 for name in LEAST_REQUESTS}
    clients.step("least requests, one of four is slow", evenly, but=fewer, calls=400, at_once=8)
    instances["d"].slow = 0

    policy("{balancing: consistent-hash, hashHeader: user}")
    users = [clients.order(calls=20, headers={"user": f"user {i}"}) for i in range(12)]
    for name in clients.running:
        found = [set(replies[name]["answers"]) for replies in users]
        good = all(len(answers) == 1 for answers in found) and len(set.union(*found)) > 1
        clients.judge(name, "consistent hash", good, "".join(sorted(a)[0] if len(a) == 1 else "?" for a in found))

    zones(cluster, clients, instances, policy)


def zones(cluster, clients, instances, policy):
    """The clients are in zone a."""
    for zone, instance in instances.items():
        instance.tell(zone=zone)
    policy("balancing: round-robin")
    clients.step("instances in the client's zone first", lambda answers: set(answers) == {"a"}, calls=100)
    policy("{failoverZones: [c, b], retry: {attempts: 4}}")
    instances["a"].leave()
    time.sleep(1)
    clients.step("then instances in the next failover zone", lambda answers: set(answers) == {"c"}, calls=100)
    for instance in instances.values():
        instance.tell(zone="")
