package dev.store.server.kernel.settings.parsing;

/**
 * The raw value that a source gives for a setting.
 *
 * @param text the value
 * @param origin its source, for display: {@code default}, {@code store.yaml:3}, {@code STORE_NODE_NAME} or
 *     {@code --node.name}
 */
public record RawValue(String text, String origin) {
    public static final String DEFAULT = "default";
}
