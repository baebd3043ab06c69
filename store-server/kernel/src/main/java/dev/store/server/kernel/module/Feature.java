package dev.store.server.kernel.module;

import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;

/** A part of the product with its own settings and {@linkplain ServerModule modules}, such as discovery. The kernel knows only this interface. */
public interface Feature {
    /** The feature's sections of {@code store.yaml}. */
    default List<SettingsSection> settings() {
        return List.of();
    }

    /** Throws a {@code SettingsException} for settings that are valid for an offline command, but with which no node may start. */
    default void checkBeforeStart(ServerSettings settings) {}

    /** Adds the feature's modules. The features that it builds on have added theirs. */
    void install(Assembly node);
}
