package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** The ways in which a test damages a file. */
enum Harm {
    FLIP,
    TRUNCATE,
    DELETE;

    void to(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            long middle = bytes.length() / 2;
            switch (this) {
                case FLIP -> {
                    bytes.seek(middle);
                    int old = bytes.read();
                    bytes.seek(middle);
                    bytes.write(old ^ 1);
                }
                case TRUNCATE -> bytes.setLength(middle);
                case DELETE -> Files.delete(file);
            }
        }
    }

    /** The files under a directory whose names match. */
    static List<Path> find(Path directory, String name) throws IOException {
        List<Path> found = files(directory).stream()
                .filter(file -> file.getFileName().toString().matches(name))
                .toList();
        assertThat(found).as(name).isNotEmpty();
        return found;
    }

    /** Unlike {@link Directories#files}, this ignores a temporary file that a running member renames meanwhile. */
    private static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path entry : Directories.list(directory)) {
            files.addAll(Files.isRegularFile(entry) ? List.of(entry) : files(entry));
        }
        return files;
    }

    /** Puts incompressible values, so that the middle of a table file is a data block. */
    static void fill(Cluster cluster, String prefix) {
        Random random = new Random(prefix.hashCode());
        for (int i = 0; i < 12; i++) {
            byte[] value = new byte[6_000];
            random.nextBytes(value);
            cluster.putWithRetries(cluster.leader(), prefix + i, HexFormat.of().formatHex(value));
        }
    }

    /** Starts a cluster on RocksDB with small log segments, which takes snapshots only on request. */
    static Cluster start(Path directory, int size, long entriesKept) {
        Cluster cluster = new Cluster(directory);
        cluster.stored = true;
        cluster.tuning = options -> new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                options.timings(),
                new ReplicaOptions.Storage(64 << 10, 1L << 30, Duration.ofHours(1), entriesKept),
                options.batching());
        return cluster.start(size);
    }
}
