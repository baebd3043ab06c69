package dev.store.api.files;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Reads the {@code version.properties} that the build writes for the server and the command line. */
public final class BuildProperties {
    private static final String UNKNOWN = "unknown";

    private BuildProperties() {}

    /** Returns a property of the file in the package of {@code anchor}, or "unknown" if the build did not fill it in. */
    public static String get(Class<?> anchor, String name) {
        Properties properties = new Properties();
        try (InputStream in = anchor.getResourceAsStream("version.properties")) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            return UNKNOWN;
        }
        String value = properties.getProperty(name, "").strip();
        return value.isEmpty() || value.startsWith("${") ? UNKNOWN : value;
    }
}
