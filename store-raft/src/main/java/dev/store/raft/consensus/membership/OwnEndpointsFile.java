package dev.store.raft.consensus.membership;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.transport.Endpoints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.jspecify.annotations.Nullable;

/**
 * A file in the data directory with this member's last known good addresses, from its settings and from the Raft
 * configuration. The two sources may differ permanently, because the configuration holds the address that the operator
 * typed when adding the member. If either source no longer matches this file, the member was moved.
 *
 * @param set the addresses in the settings
 * @param listed the addresses in the configuration
 */
record OwnEndpointsFile(Endpoints set, Endpoints listed) {
    private static final String FILE = "PLACE";

    /** Reads the file; null if it is missing or invalid. */
    static @Nullable OwnEndpointsFile read(Path dataDirectory) {
        try {
            List<String> lines = Files.readAllLines(dataDirectory.resolve(FILE));
            return lines.size() < 4
                    ? null
                    : new OwnEndpointsFile(
                            new Endpoints(lines.get(0), lines.get(1)), new Endpoints(lines.get(2), lines.get(3)));
        } catch (IOException e) {
            return null;
        }
    }

    void write(Path dataDirectory) throws IOException {
        String text = String.join("\n", set.raft(), set.client(), listed.raft(), listed.client()) + "\n";
        Directories.writeAtomically(dataDirectory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The addresses of all members in the last configuration that this member applied, by Raft id; empty if there is
     * none.
     */
    static Map<String, Endpoints> listed(ReplicaOptions options) {
        RaftConfigurationProto configuration = DataDirectory.appliedConfiguration(options);
        Map<String, Endpoints> endpoints = new HashMap<>();
        for (List<RaftPeerProto> peers : List.of(configuration.getPeersList(), configuration.getListenersList())) {
            peers.forEach(peer -> endpoints.put(
                    peer.getId().toStringUtf8(), new Endpoints(peer.getAddress(), peer.getClientAddress())));
        }
        return endpoints;
    }
}
