package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests {@link StartChecks}. */
class StartChecksTest {
    @TempDir
    Path directory;

    @Test
    void failureWithoutSignsOfDamageIsRetryable() {
        assertThat(isRetryable(new FileSystemException("log", null, "Too many open files")))
                .isTrue();
        assertThat(isRetryable(storage(Status.Code.IOError))).isTrue();
    }

    @Test
    void damageIsNotRetryable() {
        assertThat(isRetryable(new IOException(new ChecksumException("wrong checksum", 8))))
                .isFalse();
        assertThat(isRetryable(storage(Status.Code.Corruption))).isFalse();
    }

    private static StorageException storage(Status.Code code) {
        return new StorageException("cannot open", new RocksDBException(new Status(code, Status.SubCode.None, "")));
    }

    private boolean isRetryable(Exception failure) {
        PeerAddress self = new PeerAddress("n1", "127.0.0.1:1", "127.0.0.1:2");
        return StartChecks.explain(ReplicaOptions.of(self, UUID.randomUUID(), List.of(self), directory), failure)
                .isRetryable();
    }
}
