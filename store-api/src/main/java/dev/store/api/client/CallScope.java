package dev.store.api.client;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;

/**
 * The context in which a client's calls run: the shared connection, the call settings, and the highest revision seen in
 * the namespace. Each view of the client (a copy with other settings, such as another namespace) has one.
 */
final class CallScope {
    final ClientContext context;
    final CallSettings settings;
    final RevisionTracker revisionTracker;

    CallScope(ClientContext context, CallSettings settings) {
        this(context, settings, context.session(settings.namespace()));
    }

    private CallScope(ClientContext context, CallSettings settings, RevisionTracker revisionTracker) {
        this.context = context;
        this.settings = settings;
        this.revisionTracker = revisionTracker;
    }

    /** Returns a scope with other settings. It keeps the session if the namespace is the same. */
    CallScope with(CallSettings changed) {
        return changed.namespace().equals(settings.namespace())
                ? new CallScope(context, changed, revisionTracker)
                : new CallScope(context, changed);
    }

    String namespace() {
        return settings.namespace();
    }

    /** The consistency options for a read at {@code revision}; 0 means the current one. */
    ReadOptions read(long revision) {
        long atLeast = settings.atLeast();
        if (settings.serializable() && settings.readYourWrites()) {
            long floor = revisionTracker.floor();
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
