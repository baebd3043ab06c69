package dev.store.bench;

import dev.store.bench.fleet.FleetBenchmark;
import dev.store.bench.fleet.FleetOptions;
import dev.store.bench.fleet.FleetTable;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code bench fleet}: measures how a cluster carries thousands of applications. */
@Command(
        name = "fleet",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Runs applications that register, send heartbeats and subscribe, on Store and on etcd,"
                + " through a deployment, the loss of the leader and a restart of all nodes."
                + " Exits with 1 if a healthy instance expires on Store, or if a phase times out there.")
final class FleetCommand implements Callable<Integer> {
    @Mixin
    private FleetOptions options = new FleetOptions();

    @Override
    public Integer call() throws IOException {
        FleetTable table = new FleetBenchmark(options, Checkout.find(), System.err).run();
        System.out.print(table.markdown());
        return table.isClean() ? 0 : 1;
    }
}
