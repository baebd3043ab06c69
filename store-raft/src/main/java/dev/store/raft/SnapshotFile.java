package dev.store.raft;

import dev.store.raft.keyspace.LogPosition;
import java.nio.file.Path;

/**
 * Describes a snapshot file, which holds a copy of a member's state.
 *
 * @param file its path
 * @param bytes its size
 * @param applied the log position of the copied state
 * @param revision the revision of the copied state
 */
public record SnapshotFile(Path file, long bytes, LogPosition applied, long revision) {}
