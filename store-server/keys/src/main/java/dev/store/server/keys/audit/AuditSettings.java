package dev.store.server.keys.audit;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of the audit log.
 *
 * @param file the log file; empty for no audit log
 * @param changes whether every write is logged
 * @param maxSizeBytes the size at which the file is rotated
 * @param files the number of files to keep, including the current one
 */
public record AuditSettings(Optional<Path> file, boolean changes, long maxSizeBytes, int files) {
    public static final SettingsSection SECTION = new SettingsSection("audit", AuditSettings::new);
    private static final Setting<Optional<Path>> FILE = SECTION.setting(
            "file",
            SettingType.optional(SettingType.DIRECTORY),
            "",
            "Audit log file. It gets one JSON line for each administrative action, snapshot, login and"
                    + " denied call. Empty: no audit log.");
    private static final Setting<Boolean> CHANGES = SECTION.setting(
            "changes",
            SettingType.SWITCH,
            "false",
            "Whether audit.file also gets a line for each write. Values are not logged.");
    private static final Setting<Long> MAX_SIZE = SECTION.setting(
            "max-size",
            SettingType.size("64KiB", "16GiB"),
            "100MiB",
            "Size at which audit.file is renamed to FILE.1 and a new file is started.");
    private static final Setting<Integer> FILES = SECTION.setting(
            "files",
            SettingType.number(1, 1_000),
            "10",
            "Number of audit files to keep, including the current one. Administrative actions from older"
                    + " files move to FILE.acts.");

    AuditSettings(SettingValues values) {
        this(values.get(FILE), values.get(CHANGES), values.get(MAX_SIZE), values.get(FILES));
    }
}
