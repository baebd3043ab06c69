package dev.store.cli.services;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The consistency options of a discovery read, which a member serves from its memory by default. */
final class DiscoveryReadFlags {
    @Option(
            names = "--linearizable",
            order = 20,
            description = "Make a linearizable read instead of reading one member's local state.")
    boolean linearizable;

    @Option(
            names = "--at-least-revision",
            paramLabel = "REVISION",
            order = 21,
            description = "Wait until the member has applied this revision.")
    long atLeastRevision;

    /** Returns the options for the request, or empty for the server's default. */
    Optional<ReadOptions> options() {
        if (!linearizable && atLeastRevision == 0) {
            return Optional.empty();
        }
        return Optional.of(ReadOptions.newBuilder()
                .setConsistency(
                        linearizable
                                ? ReadConsistency.READ_CONSISTENCY_LINEARIZABLE
                                : ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(atLeastRevision)
                .build());
    }
}
