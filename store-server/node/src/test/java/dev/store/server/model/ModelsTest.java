package dev.store.server.model;

import dev.store.server.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each model for a few seconds. {@code bin/jepsen models} runs them for any length of time. */
@Timeout(120)
@ExtendWith(Seeds.class)
@Order(1) // Its long waits would otherwise come last.
@Tag("slow")
class ModelsTest {
    @TempDir
    static Path directory;

    private static ModelEnvironment environment;

    @BeforeAll
    static void start() throws IOException {
        environment = new ModelEnvironment(directory, false);
    }

    @AfterAll
    static void stop() {
        environment.close();
    }

    @ParameterizedTest
    @EnumSource(ModelKind.class)
    void aFeatureMatchesItsModel(ModelKind kind) throws Exception {
        kind.model().play(environment, Seeds.orElse(1));
    }
}
