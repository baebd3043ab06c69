package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of distributed tracing.
 *
 * @param endpoint the base URL of an OTLP/HTTP collector; empty for no tracing
 * @param share the sampling ratio for calls without a trace context
 * @param headers a file with HTTP headers for the collector
 */
public record TracingSettings(Optional<String> endpoint, double share, Optional<Path> headers) {
    static final SettingsSection SECTION = new SettingsSection("tracing", TracingSettings::new);
    private static final Setting<Optional<String>> ENDPOINT = SECTION.setting(
            "endpoint",
            SettingType.optional(SettingType.text("https?://[^\\s/?#]+(/[^\\s?#]*)?", "http(s)://host:port")),
            "",
            "URL of the collector that receives spans by OTLP over HTTP, such as http://127.0.0.1:4318."
                    + " The path /v1/traces is appended. Empty: no tracing.");
    private static final Setting<Double> SHARE = SECTION.setting(
            "share",
            SettingType.fraction(),
            "0.01",
            "Sampling ratio for calls without a traceparent header. For calls with that header, the"
                    + " header decides.");
    private static final Setting<Optional<Path>> HEADERS = SECTION.setting(
            "headers",
            SettingType.optional(SettingType.FILE),
            "",
            "File with HTTP headers for the collector, such as a token, one NAME: VALUE per line."
                    + " Changes take effect without a restart.");

    TracingSettings(SettingValues values) {
        this(values.get(ENDPOINT), values.get(SHARE), values.get(HEADERS));
    }
}
