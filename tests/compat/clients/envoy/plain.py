"""Tests Envoy against a three-node cluster without TLS or access control."""
import json
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from statistics import median

import grpc
from checks import Check
from rig import BASE_PORT, Envoy, Instance, request, store, until

VERSIONS = "subsets: {old: {version: 1}, new: {version: 2}}"


def setUpModule():
    store("cluster", "start", "--base-port", str(BASE_PORT), "--wait", "3m")
    os.environ["STORE_ENDPOINTS"] = ",".join(f"127.0.0.1:{BASE_PORT + 10 * i}" for i in range(3))


def tearDownModule():
    del os.environ["STORE_ENDPOINTS"]
    store("cluster", "destroy", "--yes")


class Routes(Check):
    def setUp(self):
        super().setUp()
        self.old, self.new = self.instance("old", "--version", "1"), self.instance("new", "--version", "2")

    def test_weights_hold_within_two_points(self):
        self.steer(VERSIONS, "{targets: [{subset: old, weight: 95}, {subset: new, weight: 5}]}")
        answers = self.tally(2000)
        self.assertEqual(set(answers), {"old", "new"})
        self.assertAlmostEqual(answers["new"], 100, delta=40)

    def test_calls_go_where_explain_says(self):
        self.steer(VERSIONS, """{target: {subset: new}, matches: [
            {path: /exact}, {pathPrefix: /post, methods: [POST]}, {headers: {beta: "yes"}}, {query: {v: "2"}},
            {path: /without, query: [{name: q, present: false}]}, {path: /not, headers: [{name: team, prefix: a, invert: true}]},
            {pathRegex: "/orders/[0-9a-f]{64}"}, {hosts: ["*.example.com"]}]}, {target: {subset: old}}""")
        calls = [("/exact", "GET", {}), ("/exact/", "GET", {}), ("/post/1", "POST", {}), ("/post/1", "GET", {}),
                 ("/", "GET", {"beta": "yes"}), ("/?v=2", "GET", {}), ("/?v=1&v=2", "GET", {}), ("/without", "GET", {}),
                 ("/without?q", "GET", {}), ("/not", "GET", {}), ("/not", "GET", {"team": "a"}), ("/not", "GET", {"team": "b"}),
                 ("/orders/" + "a" * 64 + "?x", "GET", {}), ("/orders/a", "GET", {})]
        for path, method, headers in calls:
            with self.subTest(path=path, method=method, headers=headers):
                flags = [f"--header={name}={value}" for name, value in headers.items()]
                said = json.loads(store("traffic", "explain", self.service, path, "--method", method, "-o", "json", *flags))
                self.assertEqual(self.call(path, method, **headers).instance, said["destinations"][0]["subset"])
        self.assertEqual(self.envoy.call("Shop.example.com:80").instance, "new")

    def test_calls_are_rewritten_mirrored_and_redirected(self):
        self.steer(VERSIONS, r"""
            {match: {pathPrefix: /v1/}, rewrite: {path: /, host: inner}, target: {subset: old}, mirror: {subset: new}},
            {match: {pathRegex: "/r.*"}, rewrite: {path: /found}, target: {subset: old}},
            {match: {path: /moved}, redirect: {host: other, path: /here, status: 308, https: true}}""")
        self.call("/v1/pay?id=7")
        self.assertEqual((self.old.requests[-1].path, self.old.requests[-1].headers["host"]), ("/pay?id=7", "inner"))
        until("the mirrored request has arrived", lambda: any("pay" in seen.path for seen in self.new.requests))
        self.call("/rest?id=8")
        self.assertEqual(self.old.requests[-1].path, "/found?id=8")
        moved = self.call("/moved")
        self.assertEqual((moved.status, moved.headers["location"]), (308, "https://other/here"))

    def test_values_of_headers_stay_text(self):
        self.steer(VERSIONS, """{target: {subset: old}, requestHeaders: {set: {share: "5%", own: "%HOSTNAME%", none: ""}, remove: [secret]},
            responseHeaders: {add: {file: a%20b}}}""")
        self.assertEqual(self.call(secret="x", share="1").headers["file"], "a%20b")
        seen = self.old.requests[-1].headers
        self.assertEqual([seen[name] for name in ("share", "own", "none", "secret")], ["5%", "%HOSTNAME%", "", None])

    def test_a_websocket_is_passed_on(self):
        self.assertEqual(self.call(connection="upgrade", upgrade="websocket").status, 101)

    def test_a_service_may_be_called_store(self):
        self.old.register("store")
        until("the service is reachable", lambda: self.envoy.call("store").instance == "old")

    def test_a_gray_policy_steers_only_the_proxies_that_it_chooses(self):
        self.steer(VERSIONS, "{target: {subset: old}}")
        chosen = Envoy("chosen", "--label", "track=early")
        self.addCleanup(chosen.end)
        entry, gray = f"store.traffic/{self.service}", VERSIONS + "\nroutes: [{target: {subset: new}}]"

        def reaches(envoy, instance):
            until(f"calls go to {instance}", lambda: envoy.call(self.service).instance == instance)

        reaches(chosen, "old")
        store("config", "gray", "start", entry, gray, "--for-label", "track=early")
        reaches(chosen, "new")
        self.assertEqual(self.tally(20), {"old": 20})
        store("config", "gray", "abort", entry)
        reaches(chosen, "old")
        store("config", "gray", "start", entry, gray, "--instance", "chosen")
        reaches(chosen, "new")
        store("config", "gray", "promote", entry)
        reaches(self.envoy, "new")


class Resilience(Check):
    def test_a_late_answer_is_a_gateway_timeout(self):
        self.instance("slow", slow=1)
        self.steer("timeout: 100ms")
        self.assertEqual(self.tally(10), {504: 10})

    def test_a_retry_goes_to_another_instance_also_by_a_consistent_hash(self):
        self.instance("well")
        self.instance("ill", status=503)
        self.steer("retry: {attempts: 3}\nbalancing: consistent-hash\nhashHeader: user\nejection: {afterFailures: 1000}")
        self.assertEqual({self.call(user=str(i)).instance for i in range(30)}, {"well"})

    def test_a_class_of_statuses_is_tried_again(self):
        busy = self.instance("busy", status=429)
        self.steer("retry: {attempts: 3, on: [4xx]}")
        self.call("/once")
        self.assertEqual([seen.path for seen in busy.requests].count("/once"), 3)

    def test_an_attempt_that_is_late_is_made_again(self):
        self.instance("well")
        self.instance("slow", slow=3)
        self.steer("retry: {attempts: 3, perTryTimeout: 500ms}")
        self.assertEqual(self.tally(4), {"well": 4})

    def test_calls_of_grpc_pass_and_are_tried_again(self):
        attempts = []

        def answer(message, context):
            attempts.append(message)
            if len(attempts) == 1:
                context.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, "busy")
            return message

        handler = grpc.method_handlers_generic_handler("test.Echo", {"Echo": grpc.unary_unary_rpc_method_handler(answer)})
        server = grpc.server(ThreadPoolExecutor(2), handlers=[handler])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        self.addCleanup(server.stop, 0)
        store("service", "register", self.service, f"127.0.0.1:{port}", "--protocol", "grpc", "--node", "n")
        self.known(port)
        self.steer("retry: {attempts: 2, on: [resource-exhausted]}")
        with grpc.insecure_channel(f"127.0.0.1:{self.envoy.port}", [("grpc.default_authority", self.service)]) as channel:
            self.assertEqual(channel.unary_unary("/test.Echo/Echo")(b"hello", timeout=10), b"hello")
        self.assertEqual(len(attempts), 2)

    def test_a_breaker_refuses_what_is_too_much(self):
        slow = self.instance("slow")
        self.steer("breaker: {maxRequests: 3}")
        slow.slow = 2
        self.assertEqual(self.tally(10, at_once=10), {"slow": 3, 503: 7})

    def test_an_instance_that_fails_is_left_out(self):
        self.instance("well")
        ill = self.instance("ill")
        self.steer("ejection: {afterFailures: 2, time: 1m}")
        ill.status = 500
        until("the failing instance is ejected", lambda: self.tally(2) == {"well": 2})
        self.assertEqual(self.tally(50), {"well": 50})

    def test_rates_are_limited_and_faults_injected(self):
        self.instance("a")
        self.steer(routes="""{match: {path: /rare}, rateLimit: {requests: 5, per: 1h}},
            {match: {path: /often}, rateLimit: {requests: 100, per: 10ms}},
            {match: {path: /broken}, fault: {abortPercent: 100, abortStatus: 418}}""")
        self.assertEqual(self.tally(8, path="/rare"), {"a": 5, 429: 3})
        self.assertEqual(self.tally(8, path="/often"), {"a": 8})
        self.assertEqual(self.tally(3, path="/broken"), {418: 3})


class Balancing(Check):
    def test_weights_count_unless_instances_take_turns(self):
        self.instance("light")
        self.instance("heavy", "--weight", "300")
        for policy, heavy, delta in [("weighted", 300, 4), ("round-robin", 200, 4), ("random", 200, 45)]:
            with self.subTest(policy):
                self.steer(f"balancing: {policy}")
                self.assertAlmostEqual(self.tally(400)["heavy"], heavy, delta=delta)

    def test_a_slow_instance_gets_fewer_calls(self):
        self.instance("quick")
        self.instance("slow", slow=0.2)
        for policy in "least-requests", "peak-ewma":
            with self.subTest(policy):
                self.steer(f"balancing: {policy}")
                self.assertLess(self.tally(300, at_once=8)["slow"], 120)

    def test_a_key_stays_with_its_instance(self):
        self.instance("a")
        self.instance("b")
        self.steer("balancing: consistent-hash\nhashHeader: User")
        found = {tuple(self.tally(5, user=str(i))) for i in range(30)}
        self.assertEqual(found, {("a",), ("b",)})

    def test_the_own_zone_comes_first_then_the_one_that_is_named(self):
        near, _, _ = [self.instance(zone, "--zone", zone) for zone in "abc"]
        self.steer("failoverZones: [c, b]")
        self.assertEqual(self.tally(20), {"a": 20})
        near.die()
        until("the next zone is called", lambda: self.tally(20) == {"c": 20})

    def test_a_new_instance_starts_slowly(self):
        self.instance("warm")
        self.steer("slowStart: 10s")
        time.sleep(10)
        self.instance("cold")
        self.assertLess(self.tally(100)["cold"], 35)


class Changes(Check):
    def test_no_call_fails_while_policies_change_and_an_instance_dies(self):
        self.instance("old", "--version", "1")
        new = self.instance("new", "--version", "2")
        with self.no_call_fails():
            for subset, balancing in [("old", "random"), ("new", "least-requests"), ("new", "weighted"), ("old", "random")]:
                self.steer(f"{VERSIONS}\nbalancing: {balancing}", f"{{target: {{subset: {subset}}}}}")
                self.assertEqual(self.tally(10), {subset: 10})
            self.steer("retry: {attempts: 3}")
            new.die()
            self.assertEqual(self.tally(30), {"old": 30})

    def test_a_new_instance_is_called_soon(self):
        self.instance("first")
        delays = []
        for i in range(9):
            new = Instance(f"new-{i}")
            self.addCleanup(new.die)
            # Use HTTP, because a command takes longer to exit than the delay that is measured.
            said = {"ID": new.name, "Name": self.service, "Address": "127.0.0.1", "Port": new.server_port}
            request(BASE_PORT, "PUT", "/v1/agent/service/register", {}, json.dumps(said))
            written = time.monotonic()
            until("the new instance gets calls", lambda: self.call().instance == new.name)
            delays.append(time.monotonic() - written)
            request(BASE_PORT, "PUT", f"/v1/agent/service/deregister/{new.name}", {})
            until("the removed instance gets no calls", lambda: self.tally(4) == {"first": 4})
        print(f"median delay {1000 * median(delays):.0f} ms ", end="", flush=True)

    def test_another_member_takes_over_and_tells_what_was_missed(self):
        self.instance("old", "--version", "1")
        self.instance("new", "--version", "2")
        self.steer(VERSIONS, "{target: {subset: old}}")
        member = self.member()
        self.envoy.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.envoy.process.send_signal, signal.SIGCONT)
        store("cluster", "kill", member)
        store("traffic", "apply", self.service, "-f", "-", "--timeout", "30s",
              text=VERSIONS + "\nbalancing: random\nroutes: [{target: {subset: new}}]")
        self.envoy.process.send_signal(signal.SIGCONT)
        self.addCleanup(store, "cluster", "restart", member)
        # Only with delta xDS does a proxy report its clusters, which lets it keep them until it has the new routes.
        with self.no_call_fails() if self.api == "DELTA_GRPC" else nullcontext():
            until("the new policy is in use", lambda: self.call().instance == "new")
            until("the old cluster is gone", lambda: f"{self.service}#old" not in self.envoy.admin("/clusters"), 75)

    def member(self):
        """The number of the member that the proxy is connected to."""
        return self.envoy.admin("/stats?filter=control_plane.identifier").split('"')[1].removeprefix("node")


class ChangesByStateOfTheWorld(Changes):
    api = "GRPC"
