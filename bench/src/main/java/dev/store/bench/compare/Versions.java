package dev.store.bench.compare;

import dev.store.bench.cluster.EtcdCluster;
import dev.store.harness.HarnessException;
import dev.store.harness.Shell;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.version.Info;

/** Determines the versions of the systems under test. */
final class Versions {
    private static final String UNKNOWN = "unknown";

    private Versions() {}

    /** Returns the versions by JSON field name. A version that cannot be determined is "unknown". */
    static Map<String, Object> of(Path home, List<SystemUnderTest> peers) {
        Map<String, Object> versions = new LinkedHashMap<>();
        for (SystemUnderTest system : peers) {
            switch (system) {
                case ETCD ->
                    versions.put(
                            "etcd_version",
                            EtcdCluster.find()
                                    .map(program -> firstLine(program.toString(), "--version")
                                            .replace("etcd Version: ", ""))
                                    .orElse(UNKNOWN));
                case STORE, STORE_ETCD, STORE_ZOOKEEPER ->
                    versions.put(
                            "store_commit", firstLine("git", "-C", home.toString(), "describe", "--always", "--dirty"));
                case ZOOKEEPER -> versions.put("zookeeper_version", Info.MAJOR + "." + Info.MINOR + "." + Info.MICRO);
            }
        }
        return versions;
    }

    private static String firstLine(String... command) {
        try {
            return Shell.run(command).lines().findFirst().orElse(UNKNOWN);
        } catch (HarnessException e) {
            return UNKNOWN;
        }
    }
}
