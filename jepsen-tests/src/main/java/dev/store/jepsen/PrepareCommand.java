package dev.store.jepsen;

import dev.store.harness.PreparedState;
import dev.store.jepsen.run.BackgroundLoad;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code jepsen prepare} command: create the initial data for later runs, unless it exists. */
@Command(
        name = "prepare",
        mixinStandardHelpOptions = true,
        description = "Create the initial data for runs with the same --nodes, --keys and --state-bytes,"
                + " unless it exists.")
final class PrepareCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Override
    public Integer call() {
        BackgroundLoad size = options.size();
        if (!size.hasState()) {
            throw new IllegalArgumentException("--keys: " + size.keys() + " (expected: at least 1)");
        }
        PreparedState state =
                PreparedState.of(PreparedState.root(), options.nodes(), size.keys(), size.stateBytes(), System.out);
        System.out.println(state.mib() + " MiB in " + state.directory());
        return 0;
    }
}
