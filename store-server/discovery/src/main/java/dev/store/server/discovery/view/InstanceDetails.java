package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import dev.store.server.discovery.request.ActiveCheck;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The facts about an instance that its encoded state lacks, or that periodic jobs need without decoding it. Healthy instances
 * without checks and without a node record all share {@link #NONE}.
 *
 * @param results the last result of each check, by name
 * @param registered the encoded instance as it was registered; null if clients see the same
 * @param probed the address, the ports and the active checks of the instance; null if it has no active check
 * @param node the state of the node that it runs on; null if the node has no record
 * @param criticalRevision the revision since which its own checks have been continuously critical; 0 if they are not critical
 * @param expiredAtMs when the view saw its heartbeat expire; 0 if the heartbeat is alive, or expired before the view was loaded
 * @param failure the times of its life if it is critical; otherwise null
 */
record InstanceDetails(
        Map<String, CheckResult> results,
        @Nullable ByteString registered,
        @Nullable Instance probed,
        @Nullable LiveInstance node,
        long criticalRevision,
        long expiredAtMs,
        @Nullable Failure failure) {
    static final InstanceDetails NONE = new InstanceDetails(Map.of(), null, null, null, 0, 0, null);

    /** The value of {@link #probed} for an instance. */
    static @Nullable Instance probedPart(Instance instance) {
        List<Check> active =
                instance.getChecksList().stream().filter(ActiveCheck::isActive).toList();
        return active.isEmpty()
                ? null
                : Instance.newBuilder()
                        .setAddress(instance.getAddress())
                        .addAllPorts(instance.getPortsList())
                        .addAllChecks(active)
                        .build();
    }

    /** Estimates the heap usage, including the scheduled probes. */
    long sizeBytes() {
        long bytes = equals(NONE) ? 0 : 56 + (failure == null ? 0 : 48);
        for (Map.Entry<String, CheckResult> result : results.entrySet()) {
            bytes += 210
                    + 2L * result.getKey().length()
                    + 2L * result.getValue().value().getOutput().length();
        }
        return bytes
                + (registered == null ? 0 : 48 + registered.size())
                + (probed == null ? 0 : LiveInstance.decodedBytes(probed) - 400 + 200L * probed.getChecksCount());
    }
}
