package dev.store.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.util.Locale;
import java.util.regex.Pattern;

/** The naming rules of Kubernetes and Store, and the mapping from Store's names to those of Kubernetes. */
final class Names {
    private static final int LABEL_CHARACTERS = 63;
    private static final int HASH_CHARACTERS = 10;
    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    private static final Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?");
    private static final Pattern STORE_NAME = Pattern.compile("[\\w.:@-]{1,128}");
    private static final Pattern CONFIG_NAME = Pattern.compile("[\\w@-][\\w.@-]{0,127}");

    private Names() {}

    static boolean isDnsLabel(String name) {
        return DNS_LABEL.matcher(name).matches();
    }

    static boolean isHostName(String name) {
        return Splitter.on('.').splitToList(name).stream().allMatch(Names::isDnsLabel);
    }

    static boolean isLabelName(String name) {
        int slash = name.indexOf('/');
        return LABEL_VALUE.matcher(name.substring(slash + 1)).matches()
                && (slash < 0 || isHostName(name.substring(0, slash)));
    }

    static boolean isStoreName(String name) {
        return STORE_NAME.matcher(name).matches();
    }

    static boolean isConfigName(String name) {
        return CONFIG_NAME.matcher(name).matches();
    }

    /** Maps a name to an RFC 1035 label. A valid label stays as it is, so different names can collide. */
    static String dnsLabel(String name) {
        String label = isDnsLabel(name)
                ? name
                : name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-").replaceAll("^-+|-+$", "");
        if (label.isEmpty()) {
            return "s-" + hash(name);
        }
        return shorten(Character.isDigit(label.charAt(0)) ? "s-" + label : label, LABEL_CHARACTERS);
    }

    /** Maps a string, such as the version 1.2+7, to the value of a Kubernetes label. */
    static String labelValue(String text) {
        if (LABEL_VALUE.matcher(text).matches()) {
            return text;
        }
        String value = text.replaceAll("[^\\w.-]", "_").replaceAll("^[_.-]+|[_.-]+$", "");
        return value.isEmpty() ? hash(text) : shorten(value, LABEL_CHARACTERS);
    }

    /** Replaces the end of an overlong name with a hash, which keeps different names apart. */
    static String shorten(String name, int maxCharacters) {
        return name.length() <= maxCharacters
                ? name
                : name.substring(0, maxCharacters - HASH_CHARACTERS - 1) + "-" + hash(name);
    }

    static String hash(String text) {
        return Hashing.sha256().hashString(text, UTF_8).toString().substring(0, HASH_CHARACTERS);
    }
}
