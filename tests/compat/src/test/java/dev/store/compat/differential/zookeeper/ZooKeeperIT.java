package dev.store.compat.differential.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.compat.differential.FuzzSettings;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Compares a Store cluster of three nodes with a real ZooKeeper. The clients are spread over the members. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(1_800)
class ZooKeeperIT {
    private ZooKeeperPair servers;
    private Mirror fresh;
    private Mirror mirror;

    /** Also compares what only servers without any write can show. */
    @BeforeAll
    void start() {
        servers = ZooKeeperPair.start(3, Timing.SLOW);
        fresh = servers.mirror();
        new NodeScenarios(fresh).builtInNodes();
        fresh.closeClients();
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
    void randomOperationsOfSeveralSessionsHaveTheSameResultsAndEvents() {
        Map<String, Integer> outcomes = RandomRound.run(mirror, FuzzSettings.seed(), FuzzSettings.count(4, 20));

        System.out.println(outcomes);
        assertThat(outcomes)
                .as("the results that the random operations reached")
                .containsKeys("event created", "event deleted", "event changed", "event children")
                .containsKeys("MULTI OK", "ERROR RUNTIME_INCONSISTENCY", "DELETE OK", "SET_DATA BAD_VERSION");
    }

    @Test
    void theRootAndTheBuiltInNodesAreTheSame() {
        mirror = fresh;
    }

    @Test
    void nodesMultisAndAclsHaveTheSameResults() {
        new NodeScenarios(mirror).run();
    }

    @Test
    void watchesHaveTheSameEvents() {
        new WatchScenarios(mirror).run();
    }

    @Test
    void sessionsOpenMoveAndCloseAlike() {
        new SessionScenarios(mirror).run();
    }

    @Test
    void invalidRequestsHaveTheSameResults() {
        new InvalidRequestScenarios(mirror).run();
    }

    @Test
    void theListedDifferencesExist() {
        new KnownDifferences(mirror).run();
    }

    @Test
    void fourLetterWordsHaveLinesOfTheSameForm() {
        new FourLetterWordScenarios(mirror).run();
    }
}
