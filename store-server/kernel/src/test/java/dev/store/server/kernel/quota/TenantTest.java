package dev.store.server.kernel.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Quota;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.ScopedKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the usage and write rate accounting of a namespace. */
class TenantTest {
    private long nowNanos;
    private final Tenant tenant = new Tenant("shop", Quota.getDefaultInstance(), () -> nowNanos);

    @Test
    void aChangeDuringACountIsCountedOnce() {
        change(5, null, record(10));
        change(6, null, record(20));
        assertThat(tenant.size()).isNull();

        tenant.counted(new StorageUsage(1, 11), 5);
        assertThat(tenant.size()).isEqualTo(new StorageUsage(2, 11 + 21));

        // The count included this change before the listener received it.
        change(5, null, record(10));
        assertThat(tenant.size()).isEqualTo(new StorageUsage(2, 32));
        change(7, record(20), null);
        assertThat(tenant.size()).isEqualTo(new StorageUsage(1, 11));
    }

    @Test
    void writesAreCountedPerSecond() {
        WriteRateLimiter rate = new WriteRateLimiter(0);

        assertThat(rate.tryAcquire(3, 2, 0))
                .as("a refused batch takes no permits")
                .isPositive();
        assertThat(rate.tryAcquire(1, 2, 0)).isZero();
        assertThat(rate.tryAcquire(1, 2, 1)).isZero();
        assertThat(rate.tryAcquire(1, 2, 400_000_000)).isEqualTo(600);
        assertThat(rate.tryAcquire(1, 2, 1_000_000_000)).isZero();
        assertThat(rate.lastSecond(1_000_000_000)).isEqualTo(2);
        assertThat(rate.tryAcquire(1, 0, 1_000_000_000)).isZero();
        assertThat(rate.lastSecond(9_000_000_000L)).isZero();
    }

    private void change(long revision, @Nullable KeyRecord before, @Nullable KeyRecord after) {
        ByteString key = ScopedKey.of("shop", ByteString.copyFromUtf8("k"));
        tenant.changed(new KeyEvent(key, revision, after, before, 0, ""));
    }

    private static KeyRecord record(int bytes) {
        return new KeyRecord(ByteString.copyFrom(new byte[bytes]), 1, 1, 1, 0, 0, 0, "", 0);
    }
}
