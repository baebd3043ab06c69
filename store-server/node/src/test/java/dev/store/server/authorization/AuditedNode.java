package dev.store.server.authorization;

import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A node that enforces access control and writes an audit log. */
final class AuditedNode implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final TestCluster cluster;
    private final TestAccessControl permissions;
    private int markers;
    private int linesRead;

    AuditedNode(Path directory) throws IOException {
        file = directory.resolve("audit.json");
        Path key = directory.resolve("master.key");
        var _ = MasterKeyFile.add(key);
        cluster = TestCluster.start(
                directory.resolve("data"),
                1,
                Map.of("audit.file", file.toString(), "audit.changes", "true", "secrets.key-file", key.toString()));
        permissions = TestAccessControl.enforce(node());
    }

    TestCluster.Node node() {
        return cluster.node(0);
    }

    TestAccessControl permissions() {
        return permissions;
    }

    /**
     * The lines since the last call. Lines are written in order, so all have arrived once the line of a marker action
     * has.
     */
    List<JsonNode> newLines() throws IOException {
        String marker = "marker-" + ++markers + "-end";
        var _ = QuotasGrpc.newBlockingStub(permissions.as("root"))
                .setQuota(SetQuotaRequest.newBuilder().setNamespace(marker).build());
        TestCluster.await("the audit line of " + marker, () -> {
            String text = text();
            return text.contains(marker) && text.endsWith("\n");
        });
        List<String> all = text().lines().toList();
        List<String> fresh = all.subList(linesRead, all.size()).stream()
                .filter(line -> !line.contains(marker))
                .toList();
        linesRead = all.size();
        return JSON.readerFor(JsonNode.class)
                .<JsonNode>readValues(String.join("\n", fresh))
                .readAll();
    }

    String text() {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
