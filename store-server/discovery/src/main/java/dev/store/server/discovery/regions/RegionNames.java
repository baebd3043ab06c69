package dev.store.server.discovery.regions;

import com.google.protobuf.ByteString;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.kernel.settings.ClusterSettings;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The names of regions, of failover targets and of copied services. */
public final class RegionNames {

    /** The job that writes copies. */
    public static final Caller LINK = Caller.job("link").through(Instances.COPIED, "");

    private static final String STANDBY = "service:";
    private static final Pattern REGION = Pattern.compile(ClusterSettings.REGION_PATTERN);

    private RegionNames() {}

    public static boolean isRegion(String name) {
        return REGION.matcher(name).matches();
    }

    /** Validates the name of a region. */
    public static String region(String field, String name) {
        if (!isRegion(name)) {
            throw Requests.invalid(
                    field + ": not the name of a region (expected: " + ClusterSettings.REGION_RANGE + ")");
        }
        return name;
    }

    public static boolean isLink(Caller caller) {
        return caller.principal().equals(LINK.principal());
    }

    /** The service that a failover target names; null if the target is a region. */
    public static @Nullable String standby(String target) {
        return target.startsWith(STANDBY) ? target.substring(STANDBY.length()) : null;
    }

    /** The name of a copied service in the keys of its records. No registered service has a slash in its name. */
    public static String copy(String service, String region) {
        return service + "/" + region;
    }

    public static boolean isCopy(String storedName) {
        return storedName.indexOf('/') > 0;
    }

    public static String serviceOf(String copy) {
        return copy.substring(0, copy.indexOf('/'));
    }

    public static String regionOf(String copy) {
        return copy.substring(copy.indexOf('/') + 1);
    }

    /** The services that a name of a selection stands for. */
    public static NameRange range(String pattern) {
        return pattern.endsWith("*")
                ? NameRange.prefix(ByteString.copyFromUtf8(pattern.substring(0, pattern.length() - 1)))
                : NameRange.of(pattern);
    }

    public static boolean selects(RegionSelection selection, String service) {
        return selection.getServicesList().stream()
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? service.regionMatches(0, pattern, 0, pattern.length() - 1)
                        : service.equals(pattern));
    }
}
