package dev.store.compat.differential.zookeeper;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.compat.differential.FuzzSettings;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the comparison itself, with a second real ZooKeeper in the place of Store. */
@Tag("long")
@Timeout(1_800)
class ControlIT {
    @TempDir
    Path directory;

    @Test
    void twoZooKeepersHaveTheSameResults() {
        compare(Timing.SLOW, mirror -> {
            new NodeScenarios(mirror).builtInNodes();
            mirror.closeClients();
            new NodeScenarios(mirror).run();
            new WatchScenarios(mirror).run();
            new SessionScenarios(mirror).run();
            new InvalidRequestScenarios(mirror).run();
            new FourLetterWordScenarios(mirror).run();
            mirror.closeClients();
            RandomRound.run(mirror, FuzzSettings.seed(), 30);
        });
    }

    @Test
    void twoZooKeepersDeleteTheSameNodes() {
        compare(Timing.FAST, mirror -> {
            new TimerScenarios(mirror).containers();
            new TimerScenarios(mirror).ttlNodes();
            new TimerScenarios(mirror).expiry();
        });
    }

    @Test
    void randomStepsDetectAServerThatIgnoresAcls() {
        assertThatThrownBy(() -> compareRandomSteps("-Dzookeeper.skipACL=yes")).hasMessageContaining("NO_AUTH");
    }

    /** ZooKeeper's other watch manager has no persistent watches. */
    @Test
    void randomStepsDetectAServerWithOtherWatches() {
        assertThatThrownBy(() -> compareRandomSteps(
                        "-Dzookeeper.watchManagerName=org.apache.zookeeper.server.watch.WatchManagerOptimized"))
                .hasMessageContaining("unexpected results");
    }

    private void compareRandomSteps(String option) {
        compare(Timing.SLOW, mirror -> RandomRound.run(mirror, FuzzSettings.seed(), 10), option);
    }

    private void compare(Timing timing, Consumer<Mirror> scenario, String... optionsOfTheSecond) {
        try (RealZooKeeper first = RealZooKeeper.start(directory.resolve("first"), timing);
                RealZooKeeper second = RealZooKeeper.start(directory.resolve("second"), timing, optionsOfTheSecond);
                Mirror mirror = new Mirror(first.server(), second.server())) {
            scenario.accept(mirror);
        }
    }
}
