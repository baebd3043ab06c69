package dev.store.cli.demo;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.UpdateCheckRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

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

    private record Failure(String instance, String check, HealthStatus status, String output) {}

    private static final List<Service> SERVICES = SampleFiles.read("services.yaml", Service[].class);
    private static final Map<String, Failure> FAILURES = SampleFiles.read("failures.yaml", Failure[].class).stream()
            .collect(Collectors.toMap(Failure::instance, failure -> failure));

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
                    DiscoveryGrpc.getRegisterMethod(),
                    RegisterRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setInstance(instance)
                            .addResults(passing("ready", "accepting requests"))
                            .addResults(passing("database", "pool: 4 of 20 connections in use"))
                            .build());
            Failure failure = FAILURES.get(instance.getId());
            if (failure != null) {
                calls.call(
                        DiscoveryGrpc.getUpdateCheckMethod(),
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
                    DiscoveryGrpc.getDeregisterMethod(),
                    DeregisterRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setRef(ref(instance))
                            .build());
        }
        for (Service service : SERVICES) {
            calls.callIgnoring(
                    DiscoveryGrpc.getForgetServiceMethod(),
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
