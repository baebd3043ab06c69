package dev.store.cli.cluster;

import dev.store.cli.known.KnownCluster;
import dev.store.cli.known.KnownClusters;
import dev.store.cli.known.KnownFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Saves the connection settings of a secured local cluster as a context, so that later commands need no options. */
final class LocalContext {
    private static final String NAME = "local";

    private LocalContext() {}

    /** Saves the context, makes it current and returns its name. */
    static String use(Plan plan, LocalSecurity security, Map<String, String> environment) throws IOException {
        KnownFile file = KnownFile.of(environment);
        KnownClusters known = file.read();
        String name = NAME;
        for (int number = 2; known.all().containsKey(name) && !isOf(known.named(name), plan.folder()); number++) {
            name = NAME + "-" + number;
        }
        KnownCluster cluster = KnownCluster.unknown()
                .with(KnownCluster.ENDPOINTS, plan.endpointText())
                .with(KnownCluster.CA, security.authority().toString())
                .with(KnownCluster.TOKEN, "@" + security.token());
        file.write(known.with(name, cluster).using(name));
        return name;
    }

    /** Removes the contexts of a deleted cluster, whose certificate and token files no longer exist. */
    static void forget(Path folder, Map<String, String> environment) throws IOException {
        KnownFile file = KnownFile.of(environment);
        KnownClusters known = file.read();
        KnownClusters left = known;
        for (Map.Entry<String, KnownCluster> each : known.all().entrySet()) {
            left = isOf(each.getValue(), folder) ? left.without(each.getKey()) : left;
        }
        if (left.all().size() < known.all().size()) {
            file.write(left);
        }
    }

    private static boolean isOf(KnownCluster cluster, Path folder) {
        String authority = cluster.get(KnownCluster.CA);
        return !authority.isEmpty() && Path.of(authority).startsWith(LocalSecurity.certificates(folder));
    }
}
