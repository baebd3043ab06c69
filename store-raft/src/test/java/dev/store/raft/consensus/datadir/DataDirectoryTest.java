package dev.store.raft.consensus.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link DataDirectory}. */
class DataDirectoryTest {
    private static final UUID CLUSTER = UUID.randomUUID();

    @TempDir
    Path directory;

    @Test
    void aDirectoryCanBeOpenedRepeatedly() throws IOException {
        open("n1", CLUSTER).close();
        String identity = Files.readString(directory.resolve("IDENTITY"));

        open("n1", CLUSTER).close();

        assertThat(Files.readString(directory.resolve("IDENTITY")))
                .isEqualTo(identity)
                .contains("member=n1");
    }

    @Test
    void eachJoiningDirectoryGetsAUniqueIdAndKeepsIt() throws IOException {
        PeerAddress self = new PeerAddress("n4", "127.0.0.1:1", "127.0.0.1:2");
        DataDirectory.open(ReplicaOptions.of(self, CLUSTER, List.of(), directory.resolve("one")), Clock.systemUTC())
                .close();
        DataDirectory.open(ReplicaOptions.of(self, CLUSTER, List.of(), directory.resolve("other")), Clock.systemUTC())
                .close();
        String id = DataDirectory.raftId(directory.resolve("one"));
        assertThat(id).startsWith("n4~").isNotEqualTo(DataDirectory.raftId(directory.resolve("other")));
        assertThat(RaftIds.name(id)).isEqualTo("n4");

        DataDirectory.open(ReplicaOptions.of(self, CLUSTER, List.of(self), directory.resolve("one")), Clock.systemUTC())
                .close();
        assertThat(DataDirectory.raftId(directory.resolve("one"))).isEqualTo(id);
    }

    @Test
    void aFoundingMembersIdIsItsName() throws IOException {
        open("n1", CLUSTER).close();

        assertThat(DataDirectory.raftId(directory)).isEqualTo("n1");
        assertThat(Files.readString(directory.resolve("IDENTITY"))).doesNotContain("raft_id");
    }

    @Test
    void aDirectoryInUseIsRefused() throws IOException {
        try (DataDirectory used = open("n1", CLUSTER)) {
            assertThat(used).isNotNull();
            refused("n1", CLUSTER, "in use by another process");
        }
        open("n1", CLUSTER).close();
    }

    @Test
    void aDirectoryOfAnotherMemberOrClusterIsRefused() throws IOException {
        open("n1", CLUSTER).close();

        refused("n2", CLUSTER, "belongs to member \"n1\" (expected: \"n2\")");
        UUID other = UUID.randomUUID();
        refused("n1", other, "belongs to cluster " + CLUSTER + " (expected: " + other + ")");

        Files.createDirectories(directory.resolve("raft/" + other + "/current"));
        refused("n1", other, "it is damaged. Keep the data directory");
    }

    @Test
    void aDirectoryOfANewerFormatIsRefused() throws IOException {
        DataDirectory.write(directory, new DataDirectory.Identity(DataDirectory.FORMAT + 1, "n1", CLUSTER, 1));

        refused("n1", CLUSTER, "format 2 (expected: at most 1)");
    }

    @Test
    void aDirectoryWithDataButNoIdentityIsRefused() throws IOException {
        Files.createDirectories(directory.resolve("raft"));

        refused("n1", CLUSTER, "holds data but no file IDENTITY");
    }

    @Test
    void aDirectoryOfADivergedMemberIsRefused() throws IOException {
        open("n1", CLUSTER).close();
        DataDirectory.markDiverged(directory, "at log index 7");

        refused("n1", CLUSTER, "at log index 7");
        refused("n1", CLUSTER, "Keep the data directory");
    }

    @Test
    void damagedIdentityIsRefused() throws IOException {
        Files.writeString(directory.resolve("IDENTITY"), "format=1\nmember=n1\n");

        refused("n1", CLUSTER, "it is damaged");
    }

    private void refused(String member, UUID cluster, String message) {
        assertThatThrownBy(() -> open(member, cluster))
                .isInstanceOf(ReplicaException.class)
                .hasMessageContaining(message);
    }

    private DataDirectory open(String member, UUID cluster) {
        PeerAddress self = new PeerAddress(member, "127.0.0.1:1", "127.0.0.1:2");
        return DataDirectory.open(ReplicaOptions.of(self, cluster, List.of(self), directory), Clock.systemUTC());
    }
}
