"""Runs the documented examples of python-consul against the endpoint in the arguments."""
import sys
import threading

import consul

host, port, name = sys.argv[1:4]
c = consul.Consul(host=host, port=int(port))


def check(what, found, expected):
    if found != expected:
        sys.exit(f"{what}: {found!r} (expected: {expected!r})")


check("put", c.kv.put(f"{name}/a", "1"), True)
index, entry = c.kv.get(f"{name}/a")
check("get", entry["Value"], b"1")
check("cas", c.kv.put(f"{name}/a", "x", cas=0), False)
check("keys", c.kv.get(f"{name}/", keys=True)[1], [f"{name}/a"])
check("missing", c.kv.get(f"{name}/none")[1], None)

threading.Timer(0.2, lambda: consul.Consul(host=host, port=int(port)).kv.put(f"{name}/b", "2")).start()
later, entries = c.kv.get(f"{name}/", index=index, wait="20s", recurse=True)
check("blocking query", [e["Value"] for e in entries], [b"1", b"2"])
check("index", int(later) > int(index), True)

session = c.session.create(name=name, ttl=10, lock_delay=0)
other = c.session.create(name=name, ttl=10, lock_delay=0)
check("acquire", c.kv.put(f"{name}/lock", "me", acquire=session), True)
check("acquire while held", c.kv.put(f"{name}/lock", "you", acquire=other), False)
check("renew", c.session.renew(session)["ID"], session)
check("destroy", c.session.destroy(session), True)
check("acquire after the session is destroyed", c.kv.put(f"{name}/lock", "you", acquire=other), True)
c.session.destroy(other)

check("register", c.agent.service.register(name, service_id=f"{name}-1", address="10.0.0.1", port=80, tags=["t"]), True)
found = c.health.service(name, passing=True, tag="t")[1]
check("health", [(f["Service"]["Address"], f["Service"]["Port"]) for f in found], [("10.0.0.1", 80)])
check("services", c.catalog.services()[1][name], ["t"])
check("service", [f["ServiceID"] for f in c.catalog.service(name)[1]], [f"{name}-1"])
check("deregister", c.catalog.deregister(found[0]["Node"]["Node"], service_id=f"{name}-1"), True)
check("health after deregistration", c.health.service(name)[1], [])

check("delete", c.kv.delete(f"{name}/", recurse=True), True)
check("leader", len(c.status.leader().split(":")), 2)
print("all as documented")
