package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import java.util.List;

/** An element in a watcher's buffer, waiting for the consumer. */
sealed interface Buffered permits Delivery, Buffered.Mark, Buffered.Entries {
    /** Approximate size in bytes. */
    int bytes();

    /** A control output, such as a progress notification, that is passed on unchanged. */
    record Mark(WatchOutput output) implements Buffered {
        @Override
        public int bytes() {
            return 0;
        }
    }

    /** The encoded key-value pairs of one page of the initial snapshot. */
    record Entries(long revision, List<ByteString> encoded, int bytes) implements Buffered {}
}
