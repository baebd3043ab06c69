package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigMessages.key;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster.Node;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** A base class for configuration tests on one node. Each test uses separate groups. */
public abstract class OneConfigNode extends OneNode {
    public Node node;
    public String group;

    @BeforeEach
    void prepare() {
        node = node();
        group = name();
    }

    public final String entry(String name) {
        return group + "/" + name;
    }

    List<ConfigEntry> history(String entry) {
        return config(node)
                .history(ConfigHistoryRequest.newBuilder().setKey(key(entry)).build())
                .getVersionsList();
    }
}
