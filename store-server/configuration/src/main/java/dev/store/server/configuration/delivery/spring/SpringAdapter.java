package dev.store.server.configuration.delivery.spring;

import dev.store.server.configuration.ConfigModule;
import dev.store.server.kernel.module.Adapter;
import dev.store.server.kernel.module.Assembly;
import java.util.List;

/** Serves the API of Spring Cloud Config. */
public final class SpringAdapter extends Adapter {
    public SpringAdapter() {
        super("spring", "the Spring Cloud Config API");
    }

    @Override
    protected List<String> httpPaths() {
        return List.of("/spring/");
    }

    @Override
    public void install(Assembly node) {
        node.add(new SpringModule(node.get(ConfigModule.class)));
    }
}
