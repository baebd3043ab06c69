package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.MemberRole;
import dev.store.raft.ReplicaInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests when a node tells systemd that it has started. */
class SystemdReadinessTest {
    private static final long TIMEOUT = SystemdReadiness.LEADER_TIMEOUT.toNanos();

    private final SystemdReadiness readiness = new SystemdReadiness(0);

    @Test
    void restartedMemberWaitsUntilItHasCaughtUp() {
        assertThat(readiness.hasStarted(info(3, null, false), 1)).isFalse();
        assertThat(readiness.hasStarted(info(3, "n2", false), 5 * TIMEOUT)).isFalse();
        assertThat(readiness.hasStarted(info(4, null, false), 5 * TIMEOUT + 1)).isFalse();
        assertThat(readiness.hasStarted(info(4, "n3", true), 5 * TIMEOUT + 2)).isTrue();
    }

    @Test
    void firstServerDoesNotBlockTheStartOfTheOthers() {
        assertThat(readiness.hasStarted(info(0, null, false), 1)).isTrue();
        assertThat(readiness.hasStarted(info(3, null, false), TIMEOUT)).isTrue();
    }

    private static ReplicaInfo info(long term, @Nullable String leader, boolean ready) {
        return new ReplicaInfo(1, 1, "n1", MemberRole.MEMBER_ROLE_FOLLOWER, term, leader, 0, 0, 0, ready, List.of());
    }
}
