package dev.store.api.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.store.api.Internal;
import dev.store.api.Limits;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigKey;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Maps the names of Nacos to those of Store, and back.
 *
 * <p>A name that Store accepts stays as it is. In configuration, {@code @} replaces {@code :}, which placeholders need; Nacos forbids
 * {@code @} there, so the mapping is reversible. Any other name gets the <i>long form</i>: its beginning and a hash. The original is
 * then stored beside it, in the labels of an entry or the adapter fields of an instance.
 */
@Internal
public final class NacosNames {
    /** The group of an entry or a service whose client names none. */
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /** Separates the group from the name of a service. */
    public static final String GROUP_SEPARATOR = "@@";

    private static final String GROUP_LABEL = "nacos.group";
    private static final String DATA_ID_LABEL = "nacos.data-id";
    /** The suffix of a second label, because a data id can be longer than a label's value. */
    private static final String REST = ".rest";

    private static final int HASH_BYTES = 16;
    private static final int PREFIX_CHARACTERS = Limits.CONFIG_NAME_CHARACTERS - 2 * HASH_BYTES - 1;
    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    private static final Pattern CONFIG_NAME = Pattern.compile("[\\w@-][\\w.@-]{0,127}");
    private static final Pattern SERVICE_NAME = Pattern.compile("[\\w.:@-]{1,128}");
    private static final Pattern FOREIGN_CHARACTER = Pattern.compile("^\\.|[^\\w.:@-]");

    private NacosNames() {}

    /**
     * Returns Store's namespace for the id of a Nacos namespace. It is empty if the id needs an alias: Store does not accept it, or it
     * is {@code default}, which in Nacos differs from {@code public}.
     */
    public static Optional<String> namespace(String id) {
        if (id.isEmpty() || id.equals("public")) {
            return Optional.of("default");
        }
        return !id.equals("default") && NAMESPACE.matcher(id).matches() ? Optional.of(id) : Optional.empty();
    }

    /** Returns the key of an entry. An empty group means {@link #DEFAULT_GROUP}. */
    public static ConfigKey key(String group, String dataId) {
        return ConfigKey.newBuilder()
                .setGroup(configName(orDefault(group)))
                .setName(configName(dataId))
                .build();
    }

    /** Returns Store's name for a group or a data id. */
    public static String configName(String name) {
        String plain = name.replace(':', '@');
        return CONFIG_NAME.matcher(plain).matches() ? plain : longForm(plain);
    }

    /** Returns the labels from which {@link #group} and {@link #dataId} restore names in the long form. Most entries need none. */
    public static Map<String, String> labels(String group, String dataId) {
        Map<String, String> labels = new TreeMap<>();
        putOriginal(labels, GROUP_LABEL, orDefault(group));
        putOriginal(labels, DATA_ID_LABEL, dataId);
        return labels;
    }

    /** Returns the Nacos group of an entry with these labels. */
    public static String group(ConfigKey key, Map<String, String> labels) {
        return original(labels, GROUP_LABEL, key.getGroup());
    }

    /** Returns the data id of an entry with these labels. */
    public static String dataId(ConfigKey key, Map<String, String> labels) {
        return original(labels, DATA_ID_LABEL, key.getName());
    }

    /** Returns Store's name for a service. The default group is left out, so that DNS and xDS find the service by its name. */
    public static String service(String group, String name) {
        String plain = orDefault(group).equals(DEFAULT_GROUP) ? name : group + GROUP_SEPARATOR + name;
        return SERVICE_NAME.matcher(plain).matches() ? plain : longForm(plain);
    }

    /** Returns {@code GROUP@@NAME} for a service of Store whose name is not in the long form. */
    public static String groupedName(String service) {
        return service.contains(GROUP_SEPARATOR) ? service : DEFAULT_GROUP + GROUP_SEPARATOR + service;
    }

    private static String orDefault(String group) {
        return group.isEmpty() ? DEFAULT_GROUP : group;
    }

    private static String longForm(String name) {
        String prefix = FOREIGN_CHARACTER.matcher(name).replaceAll("_");
        byte[] hash = Sha256.newDigest().digest(name.getBytes(UTF_8));
        return prefix.substring(0, Math.min(prefix.length(), PREFIX_CHARACTERS)) + "-"
                + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    }

    private static void putOriginal(Map<String, String> labels, String label, String name) {
        if (configName(name).equals(name.replace(':', '@'))) {
            return;
        }
        int end = Math.min(name.length(), Limits.CONFIG_LABEL_VALUE_CHARACTERS);
        if (end < name.length() && Character.isLowSurrogate(name.charAt(end))) {
            end--;
        }
        labels.put(label, name.substring(0, end));
        if (end < name.length()) {
            labels.put(label + REST, name.substring(end));
        }
    }

    /** A label counts only if it leads to the stored name, because labels can be edited or copied to another entry. */
    private static String original(Map<String, String> labels, String label, String stored) {
        String name = labels.getOrDefault(label, "") + labels.getOrDefault(label + REST, "");
        return !name.isEmpty() && configName(name).equals(stored) ? name : stored.replace('@', ':');
    }
}
