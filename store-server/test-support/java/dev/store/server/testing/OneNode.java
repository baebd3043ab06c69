package dev.store.server.testing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Base class for tests that share one real node. Each test uses its own names, which begin with {@link #name}. The node
 * belongs to the test class, unless the class is marked {@link SharesNode}.
 */
@Timeout(120)
public abstract class OneNode {
    private static final Map<Class<?>, SharedCluster> CLUSTERS = new ConcurrentHashMap<>();

    @RegisterExtension
    final BeforeEachCallback setUp = this::prepareNode;

    private final boolean shared = getClass().isAnnotationPresent(SharesNode.class);
    private final SharedCluster cluster = CLUSTERS.computeIfAbsent(
            shared ? SharesNode.class : getClass(),
            owner -> owner.isAnnotationPresent(WithMasterKey.class)
                    ? SharedCluster.of(1).withMasterKey()
                    : SharedCluster.of(1));
    private String name = "";

    private void prepareNode(ExtensionContext test) {
        ExtensionContext owner = shared ? test.getRoot() : test;
        while (owner.getTestMethod().isPresent()) {
            owner = owner.getParent().orElseThrow();
        }
        // JUnit closes the cluster together with the context that stores it.
        owner.getStore(ExtensionContext.Namespace.GLOBAL).put(cluster, cluster);
        cluster.beforeEach(test);
        name = test.getRequiredTestMethod().getName();
    }

    protected final TestCluster.Node node() {
        return cluster.get().node(0);
    }

    /** The name of the running test. */
    protected final String name() {
        return name;
    }
}
