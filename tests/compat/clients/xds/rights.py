"""Checks that two users with client certificates cannot discover each other's services when access control is enforced.

rights.py STORE CERTIFICATES NAME=COMMAND...
CERTIFICATES is the directory with the cluster's CA. Each COMMAND starts one client.
"""
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

SERVICES = {"alice": "payments", "bob": "orders"}
# The Node.js client cannot connect to a member with TLS.
WITHOUT_TLS = "node"
store, certificates, failed = sys.argv[1], sys.argv[2], []


class Named(grpc.GenericRpcHandler):
    """A backend that responds with the name of its service."""

    def __init__(self, service):
        self.name = service.encode()

    def service(self, call):
        return grpc.unary_unary_rpc_method_handler(lambda request, context: self.name)


def run(*arguments):
    return subprocess.run([store, *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout


def found(command, user, service):
    environment = dict(os.environ, GRPC_XDS_BOOTSTRAP=f"{certificates}/{user}.json")
    order = json.dumps({"calls": 2, "timeout": 60}) + "\n"
    said = subprocess.run(f"{command} {service}", shell=True, env=environment, input=order, stdout=subprocess.PIPE, text=True)
    return set(json.loads(said.stdout)["answers"])


servers = []
for user, service in SERVICES.items():
    servers.append(grpc.server(ThreadPoolExecutor(2), handlers=[Named(service)]))
    port = servers[-1].add_insecure_port("127.0.0.1:0")
    servers[-1].start()
    run("service", "register", service, f"127.0.0.1:{port}", "--node", "check")
    run("role", "add", user)
    run("role", "grant", user, "read", service, "--kind", "services")
    run("user", "add", user, "--no-password", "--role", user)
    run("cert", "client", user, "--dir", certificates)
    with open(f"{certificates}/{user}.json", "w") as file:
        file.write(run("xds", "bootstrap", "--for", "grpc", "--node", user, "--ca", f"{certificates}/ca.pem",
                       "--cert", f"{certificates}/{user}.pem", "--key", f"{certificates}/{user}-key.pem"))
for argument in sys.argv[3:]:
    name, command = argument.split("=", 1)
    if name != WITHOUT_TLS:
        for user, own in SERVICES.items():
            seen = [service for service in SERVICES.values() if found(command, user, service) == {service}]
            print(f"{'ok  ' if seen == [own] else 'FAIL'} {name:7} {user} sees {', '.join(seen)}", flush=True)
            failed += [] if seen == [own] else [f"{name}: {user}"]
sys.stdout.flush()
os._exit(1 if failed else 0)
