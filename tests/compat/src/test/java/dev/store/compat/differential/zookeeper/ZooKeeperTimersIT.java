package dev.store.compat.differential.zookeeper;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Compares the deletion of containers, TTL nodes and expired sessions with a real ZooKeeper. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
class ZooKeeperTimersIT {
    private ZooKeeperPair servers;
    private Mirror mirror;

    @BeforeAll
    void start() {
        servers = ZooKeeperPair.start(1, Timing.FAST);
    }

    @AfterAll
    void stop() {
        if (servers != null) {
            servers.close();
        }
    }

    @BeforeEach
    void begin() {
        mirror = servers.mirror();
    }

    @AfterEach
    void report(TestInfo test) {
        servers.report(mirror, test);
    }

    @Test
    void aContainerIsDeletedAfterItsLastChild() {
        new TimerScenarios(mirror).containers();
    }

    @Test
    void aTtlNodeIsDeletedWhenItIsOldAndHasNoChildren() {
        new TimerScenarios(mirror).ttlNodes();
    }

    @Test
    void aSilentSessionExpires() {
        new TimerScenarios(mirror).expiry();
    }
}
