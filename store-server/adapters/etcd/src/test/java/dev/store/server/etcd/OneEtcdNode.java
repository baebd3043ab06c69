package dev.store.server.etcd;

import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster.Node;
import org.junit.jupiter.api.BeforeEach;

/** The base class of tests that call one node through etcd's API. Each test has its own keys, below {@link #name}. */
public abstract class OneEtcdNode extends OneNode {
    public Node node;
    public EtcdStubs etcd;
    public String name;

    @BeforeEach
    void prepare() {
        node = node();
        etcd = new EtcdStubs(node.channel());
        name = name();
    }

    /** A key of this test. */
    public final String key(String last) {
        return name + "/" + last;
    }

    /** The range end that covers all keys of this test. */
    public final String end() {
        return name + "0";
    }
}
