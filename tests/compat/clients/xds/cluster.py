"""Manages one test service in Store: its traffic policy, and its instances, which respond with their names."""
import time
from concurrent.futures import ThreadPoolExecutor

import grpc
from store.v1 import config_pb2, config_pb2_grpc, discovery_pb2, discovery_pb2_grpc

SERVICE = "names"
PATIENCE_SECONDS = 60


class Cluster:
    """Sends requests to one member."""

    def __init__(self, address):
        channel = grpc.insecure_channel(address)
        self.discovery = discovery_pb2_grpc.DiscoveryStub(channel)
        self.entries = config_pb2_grpc.ConfigStub(channel)

    def publish(self, policy):
        """Publishes a traffic policy, and returns the time of the write."""
        key = config_pb2.ConfigKey(group="store.traffic", name=SERVICE)
        draft = config_pb2.ConfigDraft(key=key, type=config_pb2.CONFIG_TYPE_YAML, content=policy.encode())
        ask(self.entries.Publish, config_pb2.ConfigPublishRequest(drafts=[draft]))
        return time.time()


def ask(method, request):
    """Retries a request, because the cluster briefly has no leader after a member dies."""
    end = time.time() + PATIENCE_SECONDS
    while True:
        try:
            return method(request, timeout=PATIENCE_SECONDS, wait_for_ready=True)
        except grpc.RpcError as e:
            if e.code() != grpc.StatusCode.UNAVAILABLE or time.time() > end:
                raise
            time.sleep(0.1)


class Backend(grpc.GenericRpcHandler):
    """A backend instance. It can be made slow, or fail every call."""

    # Keep a reference, because gRPC stops a server that is garbage collected.
    held = []

    def __init__(self, cluster, name, tag="v1", broken=False, slow=0, **said):
        self.cluster, self.name, self.broken, self.slow = cluster, name, broken, slow
        self.server = grpc.server(ThreadPoolExecutor(100), handlers=[self])
        port = self.server.add_insecure_port("127.0.0.1:0")
        self.server.start()
        self.held.append(self)
        self.instance = discovery_pb2.Instance(
            service=SERVICE, node="check", id=name, address="127.0.0.1", tags=[tag],
            ports=[discovery_pb2.Port(name="grpc", number=port, protocol="grpc")])
        self.written = self.tell(**said)

    def tell(self, **said):
        """Registers the instance with fields such as zone and weight, and returns the time of the write."""
        for field, value in said.items():
            setattr(self.instance, field, value)
        ask(self.cluster.discovery.Register, discovery_pb2.RegisterRequest(instance=self.instance))
        return time.time()

    def leave(self):
        """Deregisters the instance, which keeps serving, and returns the time of the write."""
        ref = discovery_pb2.InstanceRef(service=SERVICE, node="check", id=self.name)
        ask(self.cluster.discovery.Deregister, discovery_pb2.DeregisterRequest(ref=ref))
        return time.time()

    def die(self):
        self.server.stop(0)

    def service(self, call):
        return grpc.unary_unary_rpc_method_handler(lambda request, context: self.answer(call.method, context))

    def answer(self, method, context):
        if self.broken:
            context.abort(grpc.StatusCode.UNAVAILABLE, "broken")
        time.sleep({"Slow": 2, "Nap": 1}.get(method.split("/")[-1], self.slow))
        return self.name.encode()
