package dev.store.cli.command;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import picocli.CommandLine.Option;

/** The consistency options of a read that is linearizable by default. */
public final class ReadFlags implements FastOptions {
    @Option(
            names = "--serializable",
            order = 20,
            description =
                    "Read the contacted member's local state. This is faster and needs no leader, but may be stale.")
    boolean serializable;

    @Option(
            names = "--at-least-revision",
            paramLabel = "REVISION",
            order = 21,
            description = "Wait until the member has applied this revision.")
    long atLeastRevision;

    /** Returns the options for the request. */
    public ReadOptions options() {
        return ReadOptions.newBuilder()
                .setConsistency(
                        serializable
                                ? ReadConsistency.READ_CONSISTENCY_SERIALIZABLE
                                : ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                .setAtLeastRevision(atLeastRevision)
                .build();
    }

    @Override
    public boolean flag(String option) {
        if (option.equals("--serializable")) {
            serializable = true;
            return true;
        }
        return false;
    }

    @Override
    public boolean value(String option, String value) {
        if (option.equals("--at-least-revision") && FastNumbers.isLong(value)) {
            atLeastRevision = Long.parseLong(value);
            return true;
        }
        return false;
    }
}
