package dev.store.bench.propagation;

import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.bench.load.Connections;
import dev.store.bench.load.HttpClients;

/** Registers and deregisters the only instance of a service through one protocol. */
interface InstanceRegistrar {
    void register(String service);

    void remove(String service);

    /** Uses Store's gRPC API. */
    static InstanceRegistrar ofStore(Connections node) {
        return new InstanceRegistrar() {
            @Override
            public void register(String service) {
                Instance instance = Instance.newBuilder()
                        .setService(service)
                        .setNode("host")
                        .setId(service)
                        .setAddress("10.0.0.1")
                        .addPorts(Port.newBuilder().setNumber(80))
                        .build();
                node.request(
                                0,
                                DiscoveryGrpc.getRegisterMethod(),
                                RegisterRequest.newBuilder()
                                        .setInstance(instance)
                                        .build())
                        .join();
            }

            @Override
            public void remove(String service) {
                InstanceRef ref = InstanceRef.newBuilder()
                        .setService(service)
                        .setNode("host")
                        .setId(service)
                        .build();
                node.request(
                                0,
                                DiscoveryGrpc.getDeregisterMethod(),
                                DeregisterRequest.newBuilder().setRef(ref).build())
                        .join();
            }
        };
    }

    /** Uses Consul's agent API. */
    static InstanceRegistrar ofConsul(HttpClients node) {
        return new InstanceRegistrar() {
            @Override
            public void register(String service) {
                String form = "{\"Name\":\"" + service + "\",\"Address\":\"10.0.0.1\",\"Port\":80}";
                check(node.send(0, "PUT", "/v1/agent/service/register", form).join());
            }

            @Override
            public void remove(String service) {
                check(node.send(0, "PUT", "/v1/agent/service/deregister/" + service, "")
                        .join());
            }
        };
    }

    /** Uses Eureka's REST API. */
    static InstanceRegistrar ofEureka(HttpClients node) {
        return new InstanceRegistrar() {
            @Override
            public void register(String service) {
                String form =
                        "{\"instance\":{\"instanceId\":\"" + service + "\",\"hostName\":\"host\",\"app\":\"" + service
                                + "\",\"ipAddr\":\"10.0.0.1\",\"status\":\"UP\",\"port\":{\"$\":80,\"@enabled\":\"true\"},"
                                + "\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}";
                check(node.send(0, "POST", "/eureka/apps/" + service, form).join());
            }

            @Override
            public void remove(String service) {
                check(node.send(0, "DELETE", "/eureka/apps/" + service + "/" + service, "")
                        .join());
            }
        };
    }

    private static void check(HttpClients.Response response) {
        if (response.status() / 100 != 2) {
            throw new IllegalStateException("refused: " + response);
        }
    }
}
