package dev.store.server.kernel.module;

import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.settings.ServerSettings;
import java.util.ArrayList;
import java.util.List;

/** The modules of one node, while its features add them. The node opens them in that order. */
public final class Assembly {
    private final ServerSettings settings;
    private final NodeThreads threads;
    private final List<ServerModule> modules = new ArrayList<>();

    Assembly(ServerSettings settings, NodeThreads threads) {
        this.settings = settings;
        this.threads = threads;
    }

    public ServerSettings settings() {
        return settings;
    }

    public NodeThreads threads() {
        return threads;
    }

    public void add(ServerModule module) {
        modules.add(module);
    }

    /** The module of a type that an earlier feature has added. */
    public <M extends ServerModule> M get(Class<M> type) {
        return modules.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no earlier feature has added " + type.getName()));
    }

    List<ServerModule> modules() {
        return List.copyOf(modules);
    }
}
