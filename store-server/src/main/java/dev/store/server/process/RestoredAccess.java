package dev.store.server.process;

import dev.store.api.v1.AccessMode;
import dev.store.raft.access.AccessTable;
import dev.store.server.settings.ServerSettings;
import java.util.Locale;

/** Names the access mode in which a restored cluster starts. */
final class RestoredAccess {
    private RestoredAccess() {}

    /** Returns {@code enforce}, {@code observe} or {@code off}. A node with a root password enforces unless a mode was ever set. */
    static String mode(AccessTable restored, ServerSettings settings) {
        AccessMode mode =
                !restored.isModeSet() && settings.access().rootPassword().isPresent()
                        ? AccessMode.ACCESS_MODE_ENFORCE
                        : restored.mode();
        return mode.name().substring("ACCESS_MODE_".length()).toLowerCase(Locale.ROOT);
    }
}
