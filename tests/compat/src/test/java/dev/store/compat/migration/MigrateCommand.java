package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Cluster;
import dev.store.harness.StoreCommand;

/** Runs {@code store migrate} from one source into a cluster of one node without access control. */
public record MigrateCommand(Cluster cluster, String system, String address) {
    /** Requires a verified copy, and returns the output. */
    public String verified(String options) {
        String output = run(0, options);
        assertThat(output).contains("verified: ");
        return output;
    }

    /** Requires an exit code, and returns the output. The options are separated by spaces. */
    public String run(int exitCode, String options) {
        StoreCommand.Result result = cluster.command(cluster.directory()).run(arguments(options));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    String[] arguments(String options) {
        String target = system.equals("zookeeper") ? " --target " + cluster.zookeeperEndpoints() : "";
        return ("migrate from " + system + " " + address + target + " " + options)
                .strip()
                .split(" ", -1);
    }
}
