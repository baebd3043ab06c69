package dev.store.cli.services;

import dev.store.api.v1.InstanceRef;
import picocli.CommandLine.Parameters;

/** The three positional arguments that identify a service instance. */
final class InstanceName {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "Node of the instance.")
    String node = "";

    @Parameters(index = "2", paramLabel = "ID", description = "Instance id, unique on its node.")
    String id = "";

    InstanceRef ref() {
        return InstanceRef.newBuilder()
                .setService(service)
                .setNode(node)
                .setId(id)
                .build();
    }

    @Override
    public String toString() {
        return service + " " + node + " " + id;
    }
}
