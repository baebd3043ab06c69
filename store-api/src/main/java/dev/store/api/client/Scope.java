package dev.store.api.client;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;

/** The context of a view of the client: the shared connection, the view's settings, and its namespace's session. */
final class Scope {
    final Connection connection;
    final Settings settings;
    final Session session;

    Scope(Connection connection, Settings settings) {
        this(connection, settings, connection.session(settings.namespace()));
    }

    private Scope(Connection connection, Settings settings, Session session) {
        this.connection = connection;
        this.settings = settings;
        this.session = session;
    }

    /** Returns a scope with other settings. It keeps the session if the namespace is the same. */
    Scope with(Settings changed) {
        return changed.namespace().equals(settings.namespace())
                ? new Scope(connection, changed, session)
                : new Scope(connection, changed);
    }

    String namespace() {
        return settings.namespace();
    }

    /** The consistency options for a read at {@code revision}; 0 means the current one. */
    ReadOptions read(long revision) {
        long atLeast = settings.atLeast();
        if (settings.serializable() && settings.readYourWrites()) {
            long floor = session.floor();
            // A read at an old revision needs a member that has reached that one, not the newest seen.
            atLeast = Math.max(atLeast, revision > 0 ? Math.min(revision, floor) : floor);
        }
        if (!settings.serializable() && atLeast == 0) {
            return ReadOptions.getDefaultInstance();
        }
        return ReadOptions.newBuilder()
                .setConsistency(
                        settings.serializable()
                                ? ReadConsistency.READ_CONSISTENCY_SERIALIZABLE
                                : ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                .setAtLeastRevision(atLeast)
                .build();
    }
}
