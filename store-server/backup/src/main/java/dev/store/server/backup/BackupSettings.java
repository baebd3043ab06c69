package dev.store.server.backup;

import dev.store.server.kernel.settings.NodeSettings;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Settings of continuous backup.
 *
 * @param target a directory or {@code s3://BUCKET/PREFIX}; empty if there is no continuous backup
 * @param interval the time between two uploads of changes
 * @param snapshotInterval the longest time between two snapshots
 * @param retention how far back every moment can be restored
 * @param keepSnapshots the number of snapshots that are kept at any age
 * @param keyFile the file with the encryption keys; empty for no encryption
 * @param delete false if Store never deletes an object
 * @param insecureUnencrypted whether a node may upload to a bucket without a key
 */
public record BackupSettings(
        String target,
        Duration interval,
        Duration snapshotInterval,
        Duration retention,
        int keepSnapshots,
        Optional<Path> keyFile,
        S3 s3,
        boolean delete,
        boolean insecureUnencrypted) {

    /** The access to a bucket. An empty endpoint stands for Amazon S3. */
    public record S3(
            String endpoint,
            String region,
            Optional<Path> credentialsFile,
            Optional<Path> caFile,
            CredentialSource credentials,
            boolean virtualHosted) {}

    /** The values of {@code backup.s3-credentials}. */
    public enum CredentialSource {
        FILE,
        WEB_IDENTITY,
        CONTAINER,
        INSTANCE;

        private static CredentialSource parse(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
        }
    }

    public static final SettingsSection SECTION = new SettingsSection("backup", BackupSettings::new).withSharedPrefix();

    /** Each interval adds an object, and the leader lists them all. */
    private static final int MAX_INTERVALS = 200_000;

    static final Setting<String> TARGET = SECTION.setting(
            "target",
            SettingType.text(
                    "s3://[a-z0-9][a-z0-9.-]{1,62}(/[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}){0,6}/?|[^:\\p{Cc}]{0,1000}",
                    "a directory, or s3://BUCKET/PREFIX in letters, digits, dots, dashes and underscores"),
            "",
            "Where the leader continuously saves backups. Use the same backup settings on all voters. Default: none.");
    private static final Setting<Duration> INTERVAL = SECTION.setting(
            "interval",
            SettingType.duration("100ms", "1m"),
            "30s",
            "Time between two uploads of changes. With the default retention, it must be at least 4s.");
    private static final Setting<Duration> SNAPSHOT_INTERVAL = SECTION.setting(
            "snapshot-interval", SettingType.duration("1s", "30d"), "1d", "Longest time between two snapshots.");
    private static final Setting<Duration> RETENTION = SECTION.setting(
            "retention", SettingType.duration("1s", "120d"), "7d", "How far back every moment can be restored.");
    private static final Setting<Integer> KEEP_SNAPSHOTS = SECTION.setting(
            "keep-snapshots",
            SettingType.number(1, 1_000),
            "3",
            "Number of the newest snapshots that are kept even if they are older than the retention.");
    private static final Setting<Boolean> DELETE = SECTION.setting(
            "delete",
            SettingType.SWITCH,
            "true",
            "Whether the leader deletes expired backups. With false, Store never deletes an object.");
    static final Setting<Optional<Path>> KEY_FILE = SECTION.setting(
            "key-file",
            SettingType.optional(SettingType.FILE),
            "",
            "File with the keys that encrypt the backup; the first one encrypts new objects. A bucket requires it.");
    private static final Setting<Boolean> INSECURE_UNENCRYPTED = SECTION.setting(
            "insecure-unencrypted",
            SettingType.SWITCH,
            "false",
            "Whether a bucket may get the backup without backup.key-file. Every reader of the bucket can then read all data.");
    private static final Setting<String> ENDPOINT = SECTION.setting(
            "s3-endpoint",
            SettingType.text(
                    "(https?://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:]{2,39}])(:\\d{1,5})?/?)?",
                    "https://HOST:PORT or http://HOST:PORT"),
            "",
            "URL of the S3-compatible server. Default: Amazon S3 in backup.s3-region.");
    private static final Setting<String> REGION = SECTION.setting(
            "s3-region",
            SettingType.text("[A-Za-z0-9-]{1,63}", "a name such as eu-west-1"),
            "us-east-1",
            "Region of the bucket.");
    private static final Setting<String> URL_STYLE = SECTION.setting(
            "s3-url-style",
            SettingType.oneOf("path", "virtual-hosted"),
            "path",
            "Whether requests go to HOST/BUCKET (path) or to BUCKET.HOST (virtual-hosted).");
    private static final Setting<String> SOURCE = SECTION.setting(
            "s3-credentials",
            SettingType.oneOf("file", "web-identity", "container", "instance"),
            "file",
            "Source of the credentials: backup.s3-credentials-file, or a kind of IAM role. Store tries no other source.");
    private static final Setting<Optional<Path>> CREDENTIALS = SECTION.setting(
            "s3-credentials-file",
            SettingType.optional(SettingType.FILE),
            "",
            "File that sets aws_access_key_id and aws_secret_access_key. It is read for each request.");
    private static final Setting<Optional<Path>> CA = SECTION.setting(
            "s3-ca-file",
            SettingType.optional(SettingType.FILE),
            "",
            "PEM file with the CA of the S3 server. Default: the CAs that Java trusts.");

    BackupSettings(SettingValues values) {
        this(
                values.get(TARGET),
                values.get(INTERVAL),
                values.get(SNAPSHOT_INTERVAL),
                values.get(RETENTION),
                values.get(KEEP_SNAPSHOTS),
                values.get(KEY_FILE),
                new S3(
                        values.get(ENDPOINT),
                        values.get(REGION),
                        values.get(CREDENTIALS),
                        values.get(CA),
                        CredentialSource.parse(values.get(SOURCE)),
                        values.get(URL_STYLE).equals("virtual-hosted")),
                values.get(DELETE),
                values.get(INSECURE_UNENCRYPTED));
        if (isBucket()) {
            checkBucket(values);
        } else if (isEnabled()) {
            NodeSettings.checkOutsideData(values, TARGET, Path.of(target), "directory");
        }
        keyFile.ifPresent(file -> NodeSettings.checkOutsideData(values, KEY_FILE, file, "file"));
        long leastMillis = retention.plus(snapshotInterval).toMillis() / MAX_INTERVALS;
        values.check(
                interval.toMillis() >= leastMillis,
                INTERVAL,
                values.text(INTERVAL),
                "at least " + leastMillis + "ms, or a shorter backup.retention and backup.snapshot-interval");
    }

    private void checkBucket(SettingValues values) {
        boolean hasFile = s3.credentialsFile().isPresent();
        if (s3.credentials() == CredentialSource.FILE) {
            values.check(
                    hasFile,
                    CREDENTIALS,
                    "not set",
                    "a file, because backup.target is a bucket; or a role in backup.s3-credentials");
        } else {
            values.check(!hasFile, SOURCE, values.text(SOURCE), "file, because backup.s3-credentials-file is set");
        }
        values.check(
                !s3.virtualHosted() || !s3.endpoint().matches("https?://(\\[.*|[0-9.:/]+)"),
                URL_STYLE,
                values.text(URL_STYLE),
                "path, because backup.s3-endpoint is an IP address");
    }

    /**
     * Fails if a node would upload readable data to a bucket. Parsing does not check this, because the commands that read a backup take
     * the same settings. The files in a directory are private.
     */
    public void requireSafeUploads() {
        if (isBucket() && keyFile.isEmpty() && !insecureUnencrypted) {
            throw new SettingsException(List.of(KEY_FILE.name()
                    + ": not set, so every reader of the bucket could read all values and password hashes (expected: a key"
                    + " from `store config key add FILE`; or " + INSECURE_UNENCRYPTED.name()
                    + ": true to accept that)"));
        }
    }

    public boolean isEnabled() {
        return !target.isEmpty();
    }

    public boolean isBucket() {
        return target.startsWith("s3://");
    }
}
