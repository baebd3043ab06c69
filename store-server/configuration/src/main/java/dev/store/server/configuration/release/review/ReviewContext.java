package dev.store.server.configuration.release.review;

import dev.store.api.v1.ResponseHeader;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.release.ConfigContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The dependencies that all calls of the review service share. */
record ReviewContext(ConfigContext config, Reviewers reviewers, RequestContents contents) {
    /** Computes on this member's keyspace once it has a revision. */
    <T> CompletableFuture<T> read(Caller caller, long revision, Function<KeyspaceView, T> read) {

        return config.records().reads().compute(caller, LocalRead.at(revision), read);
    }

    ResponseHeader header(long revision) {
        return config.headers().at(revision);
    }
}
