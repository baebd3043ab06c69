package dev.store.cli.cluster;

import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Saves the connection settings of a secured local cluster as a context, so that later commands need no options. */
final class LocalContext {
    private static final String NAME = "local";

    private LocalContext() {}

    /** Saves the context, makes it current and returns its name. */
    static String use(ClusterLayout layout, LocalSecurity security, Map<String, String> environment)
            throws IOException {
        ContextsFile file = ContextsFile.of(environment);
        ClusterContexts contexts = file.read();
        String name = NAME;
        for (int number = 2;
                contexts.all().containsKey(name) && !belongsTo(contexts.named(name), layout.directory());
                number++) {
            name = NAME + "-" + number;
        }
        ClusterContext cluster = ClusterContext.empty()
                .with(ClusterContext.ENDPOINTS, layout.endpointText())
                .with(ClusterContext.CA, security.caCertificate().toString())
                .with(ClusterContext.TOKEN, "@" + security.token());
        file.write(contexts.with(name, cluster).withCurrent(name));
        return name;
    }

    /** Removes the contexts of a deleted cluster, whose certificate and token files no longer exist. */
    static void remove(Path directory, Map<String, String> environment) throws IOException {
        ContextsFile file = ContextsFile.of(environment);
        ClusterContexts contexts = file.read();
        ClusterContexts left = contexts;
        for (Map.Entry<String, ClusterContext> each : contexts.all().entrySet()) {
            left = belongsTo(each.getValue(), directory) ? left.without(each.getKey()) : left;
        }
        if (left.all().size() < contexts.all().size()) {
            file.write(left);
        }
    }

    private static boolean belongsTo(ClusterContext cluster, Path directory) {
        String caFile = cluster.get(ClusterContext.CA);
        return !caFile.isEmpty() && Path.of(caFile).startsWith(LocalSecurity.certificates(directory));
    }
}
