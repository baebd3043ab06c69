package dev.store.server.testing;

import com.google.common.io.Resources;
import dev.store.raft.consensus.recovery.FatalHandler;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.module.Feature;
import dev.store.server.kernel.module.Product;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsSources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The product that the tests of one Maven module start. Its resource {@code features.txt} lists the classes of the features. */
public final class TestProduct {
    public static final Product PRODUCT = new Product(new NodeStatusReporter.Build("0.0.0", "test"), features());

    private TestProduct() {}

    private static List<Feature> features() {
        try {
            List<Feature> features = new ArrayList<>();
            for (String name : Resources.readLines(Resources.getResource("features.txt"), StandardCharsets.UTF_8)) {
                features.add(Class.forName(name)
                        .asSubclass(Feature.class)
                        .getConstructor()
                        .newInstance());
            }
            return features;
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create the features of the tests", e);
        }
    }

    /** Loads settings from flags. */
    public static ServerSettings settings(Map<String, String> flags) {
        return PRODUCT.settings(new SettingsSources(null, Map.of(), flags));
    }

    /** Starts a node with further modules. */
    public static StoreServer start(Map<String, String> flags, FatalHandler fatal, ServerModule... more)
            throws IOException {
        return StoreServer.start(PRODUCT, settings(flags), fatal, List.of(more));
    }
}
