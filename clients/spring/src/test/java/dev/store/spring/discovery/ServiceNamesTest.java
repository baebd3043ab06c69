package dev.store.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files beside the saved list of services. */
class ServiceNamesTest {
    @Test
    void aStartRemovesTheOldTemporaryFilesOfOtherProcesses(@TempDir Path directory) throws IOException {
        for (String name : List.of("default.names", "default.names.7", "default.names.7.services")) {
            Files.setLastModifiedTime(Files.writeString(directory.resolve(name), "web"), FileTime.fromMillis(1_000));
        }

        try (StoreClient client = StoreClient.connect("127.0.0.1:1")) {
            new ServiceNames(client.services(), directory.resolve("default.names"), Duration.ofSeconds(1)).close();
        }

        assertThat(directory.toFile().list()).containsOnly("default.names", "default.names.7.services");
    }
}
