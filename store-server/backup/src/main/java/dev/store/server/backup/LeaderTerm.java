package dev.store.server.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.v1.BackupManifest;

/** One term in which this member leads, as the {@link Archiver} sees it. */
interface LeaderTerm {

    BackupSource source();

    /** False once the term has ended or the member stops. */
    boolean isCurrent();

    /** Blocks until this member has applied every write that was acknowledged before the call. */
    void awaitAcknowledgedWrites();

    /** A manifest without files. */
    BackupManifest.Builder manifest();

    boolean isDiskFull();
}
