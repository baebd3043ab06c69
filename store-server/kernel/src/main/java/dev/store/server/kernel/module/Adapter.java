package dev.store.server.kernel.module;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.settings.ServerSettings;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A feature that serves another system's protocol, and that the setting {@code adapters.KEY} switches off. Only {@link #install} may refer
 * to the adapter's modules, so that a disabled adapter loads none of their classes.
 */
public abstract class Adapter implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(Adapter.class);

    private final String key;
    private final String title;

    /** @param title what it serves, for messages */
    protected Adapter(String key, String title) {
        this.key = key;
        this.title = title;
    }

    final String key() {
        return key;
    }

    final String title() {
        return title;
    }

    /** The beginnings of the names of its gRPC methods. */
    protected List<String> grpcPrefixes() {
        return List.of();
    }

    /** Its HTTP paths. One that ends with a slash covers all paths below it. */
    protected List<String> httpPaths() {
        return List.of();
    }

    /** Tells the adapter's clients that it is switched off. Status 404 would not do: to some clients it means that a key does not exist. */
    protected void installDisabled(Assembly node) {
        String setting = ServerSettings.ADAPTERS + "." + key;
        node.add((context, ports) -> {
            LOG.info("protocol adapter disabled: {}=false", setting);
            StoreException error = new StoreException(
                    ErrorCode.UNIMPLEMENTED,
                    "member " + context.settings().node().name() + " has disabled " + title + "; set " + setting
                            + " to true and restart it, or use another member",
                    Map.of("setting", setting),
                    null);
            grpcPrefixes().forEach(prefix -> ports.grpc().refuse(prefix, error));
            ports.http().add((routes, store) -> httpPaths().forEach(path -> routes.refuse(path, error)));
        });
    }
}
