package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Scans the source code to check that no request can lose the identity of its caller. Only the class {@code Caller} may
 * create a Raft command. Only peer services may extend gRPC's generated base classes, which do not pass the caller to
 * their methods.
 */
class CallerRulesTest {
    private static final Pattern COMMAND_BEGUN = Pattern.compile(
            "(?<![\\w.])(dev\\.store\\.raft\\.v1\\.)?Command\\s*\\.\\s*(newBuilder|getDefaultInstance)\\b");

    /** gRPC's generated base classes pass only the request. */
    private static final Pattern GENERATED_SERVICE = Pattern.compile("extends \\w+\\.\\w+ImplBase\\b");

    @Test
    void onlyACallerBeginsACommand() throws IOException {
        assertThat(filesWith(COMMAND_BEGUN)).containsExactly("Caller.java");
    }

    @Test
    void onlyPeerServicesAreBoundWithoutACaller() throws IOException {
        assertThat(filesWith(GENERATED_SERVICE))
                .containsExactlyInAnyOrder(
                        "BackupService.java",
                        "ClientList.java",
                        "ClusterStatusReport.java",
                        "ForwardingService.java",
                        "KeyManager.java",
                        "MemberService.java",
                        "PeerCallbackService.java",
                        "RegionReport.java",
                        "RolloutStatusCollector.java",
                        "TrafficPeerService.java");
    }

    private static List<String> filesWith(Pattern pattern) throws IOException {
        return Stream.concat(
                        ProductSources.of("store-server", "java").values().stream(),
                        ProductSources.of("store-raft", "java").values().stream())
                .filter(file -> pattern.matcher(read(file)).find())
                .map(file -> file.getFileName().toString())
                .toList();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
