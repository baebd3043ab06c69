package dev.store.server.kernel.module;

import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.ArrayList;
import java.util.List;

/** What a node is made of: its version, its features, and the settings that they declare. */
public final class Product {
    private final NodeStatusReporter.Build build;
    private final List<Feature> features;
    private final SettingsCatalog catalog;

    /** @param features each one after those that it builds on */
    public Product(NodeStatusReporter.Build build, List<Feature> features) {
        this.build = build;
        this.features = List.copyOf(features);
        // The switches share one section, because a node refuses unknown environment variables that are named after a
        // section, and users may have their own, such as STORE_ETCD_ENDPOINTS.
        SettingsSection switches = new SettingsSection(ServerSettings.ADAPTERS);
        List<SettingsSection> sections = new ArrayList<>(ServerSettings.SECTIONS);
        sections.add(switches);
        for (Feature feature : features) {
            sections.addAll(feature.settings());
            if (feature instanceof Adapter adapter) {
                var _ = switches.setting(
                        adapter.key(),
                        SettingType.SWITCH,
                        "true",
                        "Whether the node serves " + adapter.title()
                                + ". If false, the adapter is disabled and not loaded.");
            }
        }
        this.catalog = new SettingsCatalog(sections);
    }

    public NodeStatusReporter.Build build() {
        return build;
    }

    public SettingsCatalog catalog() {
        return catalog;
    }

    /** Loads the settings, or throws a {@code SettingsException} with all problems. */
    public ServerSettings settings(SettingsSources sources) {
        return ServerSettings.load(catalog, sources);
    }

    /** Throws a {@code SettingsException} if no node may start with these settings. */
    public void checkBeforeStart(ServerSettings settings) {
        features.forEach(feature -> feature.checkBeforeStart(settings));
    }

    /** Creates the modules of a node. */
    public List<ServerModule> modules(ServerSettings settings, NodeThreads threads) {
        Assembly node = new Assembly(settings, threads);
        for (Feature feature : features) {
            if (feature instanceof Adapter adapter && settings.isDisabled(adapter.key())) {
                adapter.installDisabled(node);
            } else {
                feature.install(node);
            }
        }
        return node.modules();
    }
}
