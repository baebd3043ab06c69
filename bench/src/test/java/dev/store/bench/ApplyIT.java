package dev.store.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Runs {@code bench apply} with a few entries, and with this build on both sides. */
@Timeout(600)
class ApplyIT {
    @Test
    void everyJobHasAColdAndAWarmRow() {
        String base = Checkout.find().resolve("store-dist/target/store").toString();
        ApplyCommand command =
                CommandLine.populateCommand(new ApplyCommand(), base, "--entries=20", "--rounds=2", "--no-wait");

        String table = command.run();

        assertThat(table.lines().filter(row -> row.contains(", cold"))).hasSize(6);
        assertThat(table.lines().filter(row -> row.contains(", warm"))).hasSize(6);
    }
}
