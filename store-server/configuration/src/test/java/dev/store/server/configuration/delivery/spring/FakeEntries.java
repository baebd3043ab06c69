package dev.store.server.configuration.delivery.spring;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigType;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Configuration entries in memory, by name. Their type follows from the extension. */
record FakeEntries(Map<String, String> files, ResponseBudget budget) implements SpringEntrySource {
    FakeEntries(Map<String, String> files) {
        this(files, unlimited());
    }

    static ResponseBudget unlimited() {
        return new ResponseBudget(Long.MAX_VALUE, bytes -> {});
    }

    /** Loads the application {@code app}. */
    List<SpringDocument> load(String profiles, CloudPlatform platform) {
        return ConfigLoader.load(this, ConfigRequest.parse("app/" + profiles, false), "g", platform);
    }

    @Override
    public List<ConfigEntry> existing(List<ConfigKey> keys) {
        return keys.stream()
                .filter(key -> files.containsKey(key.getName()))
                .map(key -> ConfigEntry.newBuilder()
                        .setKey(key)
                        .setType(type(key.getName()))
                        .setContent(ByteString.copyFromUtf8(Objects.requireNonNull(files.get(key.getName()))))
                        .build())
                .toList();
    }

    private static ConfigType type(String name) {
        if (name.endsWith(".json")) {
            return ConfigType.CONFIG_TYPE_JSON;
        }
        return name.endsWith(".yml") ? ConfigType.CONFIG_TYPE_YAML : ConfigType.CONFIG_TYPE_PROPERTIES;
    }

    @Override
    public List<SpringDocument> documents(ConfigEntry entry) {
        return SpringDocument.parse(entry, budget);
    }
}
