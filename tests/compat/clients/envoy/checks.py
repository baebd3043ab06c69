"""The base class of the Envoy tests. Each test has its own service, and each test class shares one proxy."""
import itertools
import threading
import unittest
from collections import Counter
from contextlib import contextmanager

from rig import Envoy, Instance, store, until

NUMBERS = itertools.count(1)


class Check(unittest.TestCase):
    api = "DELTA_GRPC"

    @classmethod
    def setUpClass(cls):
        cls.envoy = Envoy(cls.__name__, "--zone", "a", api=cls.api)
        cls.addClassCleanup(cls.envoy.end)
        until("Envoy is listening", lambda: cls.envoy.call("nobody").status == 404, seconds=60)

    def setUp(self):
        self.service, self.steered = f"service-{next(NUMBERS)}", False
        self.refusals = self.envoy.count("update_rejected")

    def tearDown(self):
        refusals = self.envoy.count("update_rejected")
        if self.steered:
            store("traffic", "delete", self.service, "--allow", "lost-protection")
        self.assertEqual(refusals, self.refusals, "Envoy rejected a configuration update")

    def instance(self, name, *flags, **manner):
        instance = Instance(name, **manner).register(self.service, *flags)
        self.addCleanup(instance.die)
        self.known(instance.server_port)
        return instance

    def known(self, port):
        until("Envoy knows the instance", lambda: f"{self.service}::127.0.0.1:{port}" in self.envoy.admin("/clusters"))
        until("Envoy has a route", lambda: f'"{self.service}"' in self.envoy.admin("/config_dump?resource=dynamic_route_configs"))

    def steer(self, policy="", routes=""):
        """Publishes a policy, and waits until Envoy serves a marker route that only this version has."""
        mark = f"/version-{next(NUMBERS)}"
        marked = f"{{match: {{path: {mark}}}, redirect: {{path: /}}, rateLimit: {{requests: 1000}}}}"
        store("traffic", "apply", self.service, "-f", "-", text=f"{policy}\nroutes: [{marked}, {routes}]")
        self.steered = True
        until("the policy is in use", lambda: self.call(mark).status == 301)

    def call(self, *arguments, **headers):
        return self.envoy.call(self.service, *arguments, **headers)

    def tally(self, calls, **more):
        return self.envoy.tally(self.service, calls, **more)

    @contextmanager
    def no_call_fails(self):
        statuses, over = Counter(), threading.Event()

        def call():
            while not over.wait(0.002):
                try:
                    statuses[self.call().status] += 1
                except OSError as e:
                    statuses[repr(e)] += 1

        caller = threading.Thread(target=call)
        caller.start()
        try:
            yield
        finally:
            over.set()
            caller.join()
        self.assertEqual(set(statuses), {200}, statuses)
