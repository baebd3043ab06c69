"""An application that Store configures by xDS. `app.py SERVICE NAME [PORT...]` serves on the ports, and calls as instructed."""
import json
import os
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import grpc
import grpc.experimental


class Who(grpc.GenericRpcHandler):
    """Responds with the name of this instance, and with whether the call used TLS."""

    def service(self, call):
        return grpc.unary_unary_rpc_method_handler(self.answer)

    def answer(self, request, context):
        encrypted = "x509_pem_cert" in context.auth_context()
        text = f"{sys.argv[2]} {'tls' if encrypted else 'plain'}".encode()
        return bytes([10, len(text)]) + text  # a StringValue of protobuf


if len(sys.argv) > 3:
    server = grpc.server(ThreadPoolExecutor(8), handlers=[Who()], xds=True)
    for port in sys.argv[3:]:
        server.add_secure_port("0.0.0.0:" + port, grpc.xds_server_credentials(grpc.insecure_server_credentials()))
    server.start()

channel = grpc.secure_channel(
    "xds:///" + sys.argv[1], grpc.xds_channel_credentials(grpc.experimental.insecure_channel_credentials()))
method = channel.unary_unary("/test.Names/Who")


def call():
    try:
        return method(b"", timeout=20)[2:].decode()
    except grpc.RpcError as e:
        print(e.code(), e.details(), file=sys.stderr)
        return e.code().name


for line in sys.stdin:
    answers = Counter([call()])
    while not os.path.exists(json.loads(line)["until"]):
        answers[call()] += 1
        time.sleep(0.002)
    print(json.dumps(answers), flush=True)
