"""Tests Envoy against a member that has TLS and access control, and that sends Envoy a certificate."""
import os
import shutil
import ssl
import unittest
from pathlib import Path

from rig import BASE_PORT, WORK, Envoy, Instance, store, until

OF_CLUSTER = os.environ["STORE_LOCAL_DIR"] + "/certificates"
OF_APPLICATIONS = f"{WORK}/applications"
HANDED = f"{WORK}/proxies"


def setUpModule():
    os.mkdir(HANDED)
    store("cert", "ca", "--dir", OF_APPLICATIONS)
    for name in "edge", "vault":
        store("cert", "service", name, "--dir", OF_APPLICATIONS)
    hand_over()
    store("cluster", "start", "--secure", "--nodes", "1", "--base-port", str(BASE_PORT), "--wait", "3m")
    settings = Path(os.environ["STORE_LOCAL_DIR"], "node1", "store.yaml")
    settings.write_text(settings.read_text().replace("tls:\n", f"tls:\n  proxy-certificates: {HANDED}\n"))
    store("cluster", "restart", "1")
    for user in "edge", "bare", "shop":
        store("role", "add", user)
        store("user", "add", user, "--no-password", "--role", user)
        store("cert", "client", user, "--dir", OF_CLUSTER)


def hand_over():
    for file in "ca.pem", "edge.pem", "edge-key.pem":
        shutil.copy(f"{OF_APPLICATIONS}/{file}", HANDED)


def showing(folder, name):
    """The TLS context of a server that requires client certificates."""
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=f"{folder}/ca.pem")
    tls.load_cert_chain(f"{folder}/{name}.pem", f"{folder}/{name}-key.pem")
    tls.verify_mode = ssl.CERT_REQUIRED
    return tls


class Secured(unittest.TestCase):
    def envoy(self, user, *flags):
        envoy = Envoy(user, "--cert", f"{OF_CLUSTER}/{user}.pem", "--key", f"{OF_CLUSTER}/{user}-key.pem", *flags)
        self.addCleanup(envoy.end)
        return envoy

    def instance(self, service, reader=None, **manner):
        instance = Instance(service, **manner).register(service)
        self.addCleanup(instance.die)
        if reader:
            store("role", "grant", reader, "read", service, "--kind", "services")
        return instance

    def test_a_proxy_leads_to_what_it_may_read_as_rights_come_and_go(self):
        self.instance("payments", "shop")
        self.instance("orders")
        envoy = self.envoy("shop")
        until("the permitted service is reachable", lambda: envoy.call("payments").status == 200)
        self.assertEqual(envoy.call("orders").status, 404)
        store("role", "grant", "shop", "read", "orders", "--kind", "services")
        until("the other service is reachable", lambda: envoy.call("orders").status == 200)
        store("role", "revoke", "shop", "read", "orders", "--kind", "services")
        until("the other service is no longer reachable", lambda: envoy.call("orders").status == 404)

    def test_a_proxy_shows_the_certificate_that_it_is_handed_and_then_the_renewed_one(self):
        vault = self.instance("vault", "edge", tls=showing(OF_APPLICATIONS, "vault"))
        store("traffic", "apply", "vault", "-f", "-", text="tls: {mode: mutual}")
        envoy = self.envoy("edge")
        until("the service is reachable", lambda: envoy.call("vault").status == 200)
        self.assertIn(("DNS", "edge"), vault.requests[-1].certificate["subjectAltName"])
        first = envoy.admin("/certs")
        store("cert", "renew", f"{OF_APPLICATIONS}/edge.pem", "--dir", OF_APPLICATIONS)
        hand_over()
        until("Envoy has the renewed certificate", lambda: envoy.admin("/certs") != first)
        self.assertEqual(envoy.tally("vault", 10, at_once=5), {"vault": 10})
        store("traffic", "apply", "vault", "-f", "-", text="tls: {mode: mutual, names: [another]}")
        until("an instance with the wrong name is rejected", lambda: envoy.call("vault").status == 503)

    def test_a_proxy_without_a_certificate_reaches_what_needs_none_and_nothing_else(self):
        self.instance("open", "bare")
        closed = self.instance("closed", "bare")
        store("traffic", "apply", "closed", "-f", "-", text="tls: {mode: mutual}")
        envoy = self.envoy("bare")
        until("the service without TLS is reachable", lambda: envoy.call("open").status == 200)
        self.assertEqual((envoy.call("closed").status, closed.requests), (503, []))

    def test_a_proxy_takes_no_other_certificate_of_the_authority_for_a_member(self):
        store("cert", "service", "stranger", "--dir", OF_CLUSTER)
        stranger = self.instance("stranger", tls=showing(OF_CLUSTER, "stranger"))
        envoy = self.envoy("shop", "--member", f"127.0.0.1:{stranger.server_port}")
        until("the name verification has failed", lambda: envoy.count("ssl.fail_verify_san") > 0)
        self.assertEqual(envoy.count("ssl.handshake$"), 0)
