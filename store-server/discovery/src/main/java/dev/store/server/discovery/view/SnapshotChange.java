package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.server.kernel.subscription.Checksums;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two versions of a service.
 *
 * @param before the version that the watcher has; null if it has none
 */
public record SnapshotChange(@Nullable ServiceVersion before, ServiceVersion after) {
    /** A new message is started beyond this size, which bounds the size of each message. */
    private static final int MESSAGE_BYTES = 256 * 1024;

    /** The difference as serialized {@link WatchServicesResponse}s, in order. */
    public List<ByteString> messages() {
        Messages messages = new Messages(after.revision());
        long[] sum = {before == null ? 0 : before.instanceSum()};
        ServiceVersion.forEachDifference(
                before == null ? List.of() : before.instances(), after.instances(), (old, now) -> {
                    sum[0] += checksum(now) - checksum(old);
                    if (now == null) {
                        messages.removed(Objects.requireNonNull(old));
                    } else if (old == null || !old.hasSameVisibleState(now)) {
                        messages.instance(now);
                    }
                });
        after.setInstanceSum(sum[0]);
        if (before == null
                || before.instanceSum() != sum[0]
                || !before.summary().equals(after.summary())) {
            messages.head.addServices(after.summary()).setChecksum(after.checksum());
        }
        return messages.finish();
    }

    private static long checksum(@Nullable LiveInstance instance) {
        return instance == null ? 0 : Checksums.of(instance.encoded());
    }

    /** The messages that announce the deletion of a service. */
    public static List<ByteString> deleted(ServiceVersion before, long revision) {
        Messages messages = new Messages(revision);
        before.instances().forEach(messages::removed);
        messages.head.addServicesRemoved(before.summary().getService());
        return messages.finish();
    }

    private static final class Messages {
        private final List<ByteString> done = new ArrayList<>();
        private final long revision;
        private final EncodedInstances instances =
                new EncodedInstances(WatchServicesResponse.INSTANCES_FIELD_NUMBER, 0);
        private WatchServicesResponse.Builder head;

        Messages(long revision) {
            this.revision = revision;
            this.head = WatchServicesResponse.newBuilder().setRevision(revision);
        }

        void instance(LiveInstance instance) {
            instances.add(instance);
            if (instances.size() > MESSAGE_BYTES) {
                next();
            }
        }

        void removed(LiveInstance instance) {
            head.addRemoved(instance.key().ref());
            if (head.getRemovedCount() >= 1_000) {
                next();
            }
        }

        private void next() {
            ByteString encoded = head.build().toByteString();
            if (instances.size() > 0) {
                encoded = encoded.concat(instances.bytes());
            }
            done.add(encoded);
            instances.clear();
            head = WatchServicesResponse.newBuilder().setRevision(revision);
        }

        List<ByteString> finish() {
            if (instances.size() > 0
                    || head.getRemovedCount() > 0
                    || head.getServicesCount() > 0
                    || head.getServicesRemovedCount() > 0) {
                next();
            }
            return List.copyOf(done);
        }
    }

    /** Writes the protobuf tag and length that precede an embedded message. */
    static void writeTagAndLength(ByteArrayOutputStream out, int field, int bytes) {
        try {
            CodedOutputStream coded = CodedOutputStream.newInstance(out, 16);
            coded.writeUInt32NoTag((field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED);
            coded.writeUInt32NoTag(bytes);
            coded.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
