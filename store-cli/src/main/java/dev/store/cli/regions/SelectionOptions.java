package dev.store.cli.regions;

import dev.store.api.v1.RegionSelection;
import dev.store.cli.command.ListOptions;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name the services and groups of an import. */
final class SelectionOptions {

    @Option(
            names = "--service",
            split = ",",
            paramLabel = "NAME",
            order = 1,
            description = "A service, or a prefix followed by *; may be repeated.")
    List<String> services = List.of();

    @Option(
            names = "--group",
            split = ",",
            paramLabel = "GROUP",
            order = 2,
            description = "A configuration group; may be repeated.")
    List<String> groups = List.of();

    RegionSelection.Builder selection() {
        return RegionSelection.newBuilder()
                .addAllServices(ListOptions.parse("--service", services))
                .addAllGroups(ListOptions.parse("--group", groups));
    }

    boolean isEmpty() {
        return services.isEmpty() && groups.isEmpty();
    }
}
