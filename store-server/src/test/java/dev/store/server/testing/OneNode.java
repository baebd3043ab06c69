package dev.store.server.testing;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Base class for tests that share one real node. Each test uses its own names, which begin with {@link #name}. */
@Timeout(120)
public abstract class OneNode {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.of(1);

    private String name;

    @BeforeEach
    void remember(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
    }

    protected final TestCluster.Node node() {
        return CLUSTER.get().node(0);
    }

    /** The name of the running test. */
    protected final String name() {
        return name;
    }
}
