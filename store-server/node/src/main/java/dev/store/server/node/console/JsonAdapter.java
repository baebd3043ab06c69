package dev.store.server.node.console;

import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;

/** Serves the JSON API and the web console. */
public final class JsonAdapter extends Adapter {
    public JsonAdapter() {
        super("json", "the JSON API and the web console");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/api/v1/", "/ui/", "/ui");
    }

    @Override
    public List<SettingsSection> settings() {
        return List.of(ConsoleSettings.SECTION);
    }

    @Override
    public void install(Assembly node) {
        node.add(new ConsoleModule());
    }
}
