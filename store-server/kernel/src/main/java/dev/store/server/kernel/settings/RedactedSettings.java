package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingValues;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The effective settings in a form that may leave the node. Members can still be compared by it. */
public final class RedactedSettings {
    /** These settings name files, but an operator may have pasted the credential itself. */
    private static final Pattern CREDENTIAL = Pattern.compile("key|password|secret|token|credential|header");

    /** Scheme, host and path. With an {@code @} after the first slash, it is unclear where a password ends, so that does not match. */
    private static final Pattern URL =
            Pattern.compile("(\\w+://)(?:[^/?#]*@)?([\\w.:\\[\\]-]+)(/[^?#@]*)?(?:[?#][^@]*)?");

    private static final String HIDDEN = "(set)";

    private RedactedSettings() {}

    public static Map<String, String> of(ServerSettings settings) {
        SettingValues values = settings.values();
        return values.catalog().settings().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Setting::name, setting -> redact(setting.name(), values.text(setting))));
    }

    static String redact(String name, String value) {
        if (!value.isEmpty() && CREDENTIAL.matcher(name).find()) {
            return HIDDEN;
        }
        Matcher url = URL.matcher(value);
        if (!url.matches()) {
            return value.contains("://") ? HIDDEN : value;
        }
        String path = url.group(3);
        return url.group(1)
                + url.group(2)
                + (path == null ? "" : "/(path " + Integer.toHexString(path.hashCode() & 0xffff) + ")");
    }
}
