package dev.store.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the first listing of the services, and the files beside the saved list. */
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

    @Test
    void anInterruptionIsNotAnEmptyListButADenialIs() throws IOException {
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StoreClient client = StoreClient.connect("127.0.0.1:" + unresponsive.getLocalPort());
                ServiceNames names = new ServiceNames(client.services(), null, Duration.ofMinutes(10))) {
            CompletableFuture<List<String>> first = names.list();

            names.onInterrupted(new StoreException(ErrorCode.NO_LEADER, "an election is in progress"));
            assertThat(first).isNotDone();

            names.onInterrupted(new StoreException(ErrorCode.PERMISSION_DENIED, "no permission"));
            assertThat(first).isCompletedWithValue(List.of());
        }
    }
}
