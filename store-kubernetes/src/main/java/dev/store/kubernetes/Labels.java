package dev.store.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Set;

/** The Kubernetes labels and annotations that the sync reads and writes. A missing one reads as the empty string. */
final class Labels {
    static final String PREFIX = "store.dev/";

    // The opt-in label, and its values.
    static final String SYNC = PREFIX + "sync";
    static final String TO_STORE = "to-store";
    static final String FROM_STORE = "from-store";

    // Annotations that users set.
    static final String SERVICE = PREFIX + "service";
    static final String ADDRESS = PREFIX + "address";
    static final String IP_FAMILY = PREFIX + "ip-family";
    static final String PORT = PREFIX + "port";
    static final String TAGS = PREFIX + "tags";
    static final String META_PREFIX = PREFIX + "meta-";
    static final String WEIGHT = PREFIX + "weight";
    static final String VERSION_LABEL = PREFIX + "version-label";
    static final String FORMATS = PREFIX + "formats";
    static final String GROUP = PREFIX + "group";
    static final String PRUNE = PREFIX + "prune";

    // Annotations that the sync sets.
    static final String OWNER = PREFIX + "owner";
    static final String SOURCE = PREFIX + "source";
    static final String KEYS = PREFIX + "keys";
    static final String REFRESHED = PREFIX + "refreshed";

    /** The label of a ServiceEntry that holds {@link ServiceEntryMapping#endpointsLabel}. */
    static final String ENDPOINTS = PREFIX + "endpoints";

    // Standard labels.
    static final String MANAGED_BY = "app.kubernetes.io/managed-by";
    static final String VERSION = "app.kubernetes.io/version";
    static final String SLICE_SERVICE = "kubernetes.io/service-name";
    static final String SLICE_MANAGED_BY = "endpointslice.kubernetes.io/managed-by";

    private static final Set<String> ANNOTATIONS = Set.of(
            SERVICE,
            ADDRESS,
            IP_FAMILY,
            PORT,
            TAGS,
            WEIGHT,
            VERSION_LABEL,
            FORMATS,
            GROUP,
            PRUNE,
            OWNER,
            SOURCE,
            KEYS,
            REFRESHED);

    private Labels() {}

    static String label(HasMetadata object, String name) {
        return object.getMetadata().getLabels().getOrDefault(name, "");
    }

    static String annotation(HasMetadata object, String name) {
        return object.getMetadata().getAnnotations().getOrDefault(name, "");
    }

    /** Whether the user has allowed deletions for a mirrored ConfigMap. */
    static boolean prunes(ConfigMap map) {
        return annotation(map, PRUNE).equals("true");
    }

    /** Reports mistyped annotations. They do not stop the sync, because a newer version may know them. */
    static void warnOfIgnored(HasMetadata object, Problems problems) {
        object.getMetadata().getAnnotations().forEach((name, value) -> {
            if (name.startsWith(PREFIX) && !name.startsWith(META_PREFIX) && !ANNOTATIONS.contains(name)) {
                problems.warn("AnnotationIgnored", "the annotation " + name + " is unknown; check its spelling", "");
            } else if (name.equals(PRUNE) && !value.equals("true") && !value.equals("false")) {
                problems.warn("AnnotationIgnored", PRUNE + " must be true or false", "");
            }
        });
    }
}
