package dev.store.server.configuration.content.secret;

import com.google.protobuf.ByteString;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.Authorizer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Encrypts and decrypts the content of secret entries. Thread-safe.
 *
 * <p>The view and the keyspace reader return a secret version {@linkplain ConfigEntry#getMasked masked}, without content,
 * checksum or size. A route therefore shows nothing unless it calls {@link #reveal}, which checks the permission and audits the read.
 */
public final class Secrets {
    /** Stands in a diff for the lines of a secret version. */
    public static final String MASKED_DIFF = "@@ the content is secret @@\n";

    private static final Pattern ABOUT_SECRECY = Pattern.compile("[^ :]+ becomes (secret|plain)");

    private final KeyManager keys;
    private final Authorizer authorizer;

    public Secrets(KeyManager keys, Authorizer authorizer) {
        this.keys = keys;
        this.authorizer = authorizer;
    }

    /** The permission to read the content of a secret entry. */
    public static RequiredPermission permission(EntryName name) {
        return new RequiredPermission(
                List.of(AccessAction.ACCESS_ACTION_REVEAL),
                AccessKind.ACCESS_KIND_CONFIGURATION,
                name.namespace(),
                NameRange.of(name.toString()));
    }

    /** Whether a warning of a publication says that an entry becomes secret or plain. Such a warning quotes no content. */
    public static boolean isAboutSecrecy(String warning) {
        return ABOUT_SECRECY.matcher(warning).lookingAt();
    }

    /** Whether a caller may learn anything about the content of a secret entry. A denial is not reported. */
    public boolean mayReveal(Caller caller, EntryName name) {
        return authorizer.permissions(caller).allows(permission(name));
    }

    /** Call this before {@link #seal}. It fails with {@code NOT_READY} during an upgrade, or without a master key. */
    public CompletableFuture<?> prepare() {
        return keys.awaitDataKey();
    }

    /** Fails unless the caller may make these secret entries plain. */
    public void authorizePlain(Caller caller, String method, List<EntryName> names) {
        for (EntryName name : names) {
            authorizer.require(caller, method, ConfigPermissions.permission(AccessAction.ACCESS_ACTION_MANAGE, name));
            authorize(caller, method, name);
        }
    }

    /** Encrypts data that belongs to an entry. Fails with {@code NOT_READY} if this member lacks the key. */
    public ByteString seal(EntryName name, ByteString plain) {
        return keys.keyring().encrypt(plain, context(name)).orElseThrow(() -> keys.noKey(name));
    }

    /** Reverses {@link #seal}, without checking a permission. Fails with {@code NOT_READY} if this member lacks the key. */
    public ByteString open(EntryName name, ByteString sealed) {
        return keys.keyring().decrypt(sealed, context(name)).orElseThrow(() -> keys.noKey(name));
    }

    /** Returns a version with its content, without checking a permission. The content must not reach the caller. */
    public ConfigEntry open(ConfigKeyspaceReader stored, EntryName name, ConfigEntry version) {
        if (!version.getMasked()) {
            return version;
        }
        return withContent(version, open(name, stored.sealedContent(name, version.getVersion())));
    }

    static ConfigEntry withContent(ConfigEntry version, ByteString content) {
        return version.toBuilder()
                .setMasked(false)
                .setContent(content)
                .setSizeBytes(content.size())
                .setChecksum(ByteString.copyFrom(Sha256.newDigest().digest(content.toByteArray())))
                .build();
    }

    /** Whether a version is not secret, or this member can decrypt it. */
    public boolean canOpen(ConfigKeyspaceReader stored, EntryName name, ConfigEntry version) {
        return !version.getMasked()
                || keys.keyring()
                        .decrypt(stored.sealedContent(name, version.getVersion()), context(name))
                        .isPresent();
    }

    /** Whether a stored secret version has this content. It is false if this member cannot decrypt the version. */
    public boolean hasContent(EntryName name, ByteString sealed, ByteString content) {
        return keys.keyring()
                .decrypt(sealed, context(name))
                .filter(content::equals)
                .isPresent();
    }

    /**
     * Returns a version with its content for a caller. If it is secret, checks the permission and audits the read.
     *
     * @param method names the call in the audit log
     */
    public ConfigEntry reveal(
            Caller caller, String method, ConfigKeyspaceReader stored, EntryName name, ConfigEntry version) {
        if (!version.getMasked()) {
            return version;
        }
        authorize(caller, method, name);
        ConfigEntry opened = open(stored, name, version);
        audit(caller, method, name, version.getVersion());
        return opened;
    }

    /** Fails unless the caller may reveal an entry. */
    public void authorize(Caller caller, String method, EntryName name) {
        authorizer.require(caller, method, permission(name));
    }

    /** Records in the audit log that a caller has read a secret version. */
    public void audit(Caller caller, String method, EntryName name, long version) {
        authorizer.recordReveal(
                caller,
                method,
                ConfigGetRequest.newBuilder()
                        .setNamespace(name.namespace())
                        .setKey(name.toKey())
                        .setVersion(version)
                        .build());
    }

    /** Binds a ciphertext to its entry, so that it cannot be copied into another one. */
    static String context(EntryName name) {
        return name.namespace() + "/" + name;
    }
}
