package dev.store.server.configuration.content.spring;

import org.jspecify.annotations.Nullable;

/**
 * The value of one Spring property.
 *
 * @param value a {@code String}, {@code Boolean}, {@code BigInteger} or {@code Double}
 * @param origin the value's position in its file as {@code line:column}, if it has one
 */
public record Property(Object value, @Nullable String origin) {
    /** The value as an application sees it in a {@code String} field. */
    public String text() {
        return value.toString();
    }
}
