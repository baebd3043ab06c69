package dev.store.cli.demo;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.cli.call.Methods;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The sample services of a shop. Their instances are persistent and have only reported checks, so their health is
 * stable. Their addresses are from the documentation ranges of RFC 5737, and no member connects to them.
 */
final class SampleServices {
    private static final List<String> ZONES = List.of("eu-west-1a", "eu-west-1b", "eu-west-1c");
    private static final List<String> NETWORKS = List.of("192.0.2.", "198.51.100.", "203.0.113.");
    private static final String DRAINING = "catalog-4";

    /** A service, with one instance for each item of {@code versions}. */
    private record Service(String name, String team, String protocol, int port, List<String> versions) {}

    private record Failure(String check, HealthStatus status, String output) {}

    private static final List<Service> SERVICES = List.of(
            new Service("storefront", "web", "http", 8080, List.of("5.12.0", "5.12.0", "5.12.0", "5.12.0")),
            new Service("catalog", "web", "http", 8081, List.of("3.4.1", "3.4.1", "3.4.1", "3.4.0")),
            new Service("cart", "checkout", "http", 8082, List.of("1.9.3", "1.9.3", "1.9.3")),
            new Service("orders", "checkout", "grpc", 9090, List.of("4.0.2", "4.0.2", "4.0.2")),
            new Service("payments", "payments", "http", 8443, List.of("2.7.0", "2.7.0", "2.7.0", "2.7.0", "2.8.0")),
            new Service("fraud-check", "payments", "grpc", 9091, List.of("0.14.2", "0.14.2")),
            new Service("inventory", "logistics", "grpc", 9092, List.of("2.2.5", "2.2.5", "2.2.5")),
            new Service("notifications", "platform", "http", 8083, List.of("1.3.0", "1.3.0")));

    private static final Map<String, Failure> FAILURES = Map.of(
            "inventory-2",
            new Failure(
                    "database",
                    HealthStatus.HEALTH_STATUS_CRITICAL,
                    "connection to 198.51.100.200:5432 refused; 12 attempts failed"),
            "payments-3",
            new Failure("ready", HealthStatus.HEALTH_STATUS_WARNING, "card processor p99 is 840 ms (limit: 500 ms)"),
            "notifications-1",
            new Failure("ready", HealthStatus.HEALTH_STATUS_WARNING, "mail queue holds 4,210 messages (limit: 1,000)"));

    private SampleServices() {}

    /** The instances of one service. */
    static List<Instance> instances(String service) {
        return instances().stream()
                .filter(instance -> instance.getService().equals(service))
                .toList();
    }

    private static List<Instance> instances() {
        List<Instance> all = new ArrayList<>();
        for (Service service : SERVICES) {
            for (int i = 0; i < service.versions().size(); i++) {
                int zone = i % ZONES.size();
                int host = 11 + all.size();
                String id = service.name() + "-" + (i + 1);
                all.add(Instance.newBuilder()
                        .setService(service.name())
                        .setNode("host-" + host)
                        .setId(id)
                        .setAddress(NETWORKS.get(zone) + host)
                        .addPorts(Port.newBuilder().setName(service.protocol()).setNumber(service.port()))
                        .setVersion(service.versions().get(i))
                        .setZone(ZONES.get(zone))
                        .setRegion("eu-west-1")
                        .addTags(id.equals("payments-5") ? "canary" : "stable")
                        .putMetadata("team", service.team())
                        .setDraining(id.equals(DRAINING))
                        .addChecks(check("ready"))
                        .addChecks(check("database"))
                        .build());
            }
        }
        return all;
    }

    private static Check.Builder check(String name) {
        return Check.newBuilder()
                .setName(name)
                .setReported(ReportedCheck.getDefaultInstance())
                .setInitial(HealthStatus.HEALTH_STATUS_PASSING);
    }

    static void fill(SampleCalls calls) {
        for (Instance instance : instances()) {
            calls.call(
                    SampleCalls.write("Discovery/Register", RegisterResponse.parser()),
                    RegisterRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setInstance(instance)
                            .addResults(passing("ready", "accepting requests"))
                            .addResults(passing("database", "pool: 4 of 20 connections in use"))
                            .build());
            Failure failure = FAILURES.get(instance.getId());
            if (failure != null) {
                calls.call(
                        Methods.updateCheck(),
                        UpdateCheckRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .setRef(ref(instance))
                                .setCheck(failure.check())
                                .setStatus(failure.status())
                                .setOutput(failure.output())
                                .build());
            }
        }
    }

    static void clear(SampleCalls calls) {
        for (Instance instance : instances()) {
            calls.call(
                    Methods.deregister(),
                    DeregisterRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setRef(ref(instance))
                            .build());
        }
        for (Service service : SERVICES) {
            calls.callIgnoring(
                    Methods.forgetService(),
                    ForgetServiceRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setService(service.name())
                            .build(),
                    ErrorCode.SERVICE_IN_USE);
        }
    }

    private static CheckState.Builder passing(String check, String output) {
        return CheckState.newBuilder()
                .setName(check)
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .setOutput(output);
    }

    private static InstanceRef.Builder ref(Instance instance) {
        return InstanceRef.newBuilder()
                .setService(instance.getService())
                .setNode(instance.getNode())
                .setId(instance.getId());
    }
}
