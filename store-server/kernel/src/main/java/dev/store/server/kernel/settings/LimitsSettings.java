package dev.store.server.kernel.settings;

import dev.store.api.Limits;
import dev.store.raft.HeapScale;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;

/**
 * Settings for limits that an operator may lower, and for the read pool.
 *
 * @param requestBytes the maximum size of a request
 * @param watchesPerStream the maximum number of watches on one stream
 * @param watchesPerMember the maximum number of watches on this node
 * @param readThreads the number of threads for range reads, streamed ranges and hashes
 * @param readQueue the maximum number of range reads that wait for a thread
 * @param leaseExtension the maximum time that Store's own trouble adds to the TTL of a lease
 */
public record LimitsSettings(
        long requestBytes,
        int watchesPerStream,
        int watchesPerMember,
        int readThreads,
        int readQueue,
        Duration leaseExtension) {

    static final SettingsSection SECTION = new SettingsSection("limits", LimitsSettings::new);
    private static final Setting<Long> REQUEST_BYTES = SECTION.setting(
            "request-bytes",
            SettingType.size("64KiB", Limits.REQUEST_BYTES / 1024 + "KiB"),
            "1536KiB",
            "Maximum size of a request.");
    private static final Setting<Integer> WATCHES_PER_STREAM = SECTION.setting(
            "watches-per-stream",
            SettingType.number(1, Limits.WATCHES_PER_STREAM),
            String.valueOf(Limits.WATCHES_PER_STREAM),
            "Maximum number of watches on one stream.");
    private static final Setting<Integer> WATCHES_PER_MEMBER = SECTION.setting(
            "watches-per-member",
            SettingType.number(1, Limits.WATCHES_PER_MEMBER * HeapScale.MAX_FACTOR),
            String.valueOf(Limits.WATCHES_PER_MEMBER),
            "Maximum number of watches on this node. At most 100000 for each 512 MiB of heap take effect.");
    private static final Setting<Integer> READ_THREADS = SECTION.setting(
            "read-threads",
            SettingType.number(1, 256),
            "2",
            "Number of threads for range reads, streamed range reads and hashes. Each namespace may use as many"
                    + " separate threads for validations, searches and diffs.");
    private static final Setting<Integer> READ_QUEUE = SECTION.setting(
            "read-queue",
            SettingType.number(1, 1_000_000),
            "4096",
            "Maximum number of range reads that wait for a thread. Further reads fail with OVERLOADED.");
    private static final Setting<Duration> LEASE_EXTENSION = SECTION.setting(
            "lease-extension",
            SettingType.duration("0s", "1h"),
            "2m",
            "Maximum time that the leader adds to a TTL because a member was slow or lost. A lease that does not belong to an"
                    + " instance is also extended by at most its own TTL.");

    LimitsSettings(SettingValues values) {
        this(
                values.get(REQUEST_BYTES),
                values.get(WATCHES_PER_STREAM),
                values.get(WATCHES_PER_MEMBER),
                values.get(READ_THREADS),
                values.get(READ_QUEUE),
                values.get(LEASE_EXTENSION));
    }
}
