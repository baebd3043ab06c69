package dev.store.server.configuration.delivery;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.format.PlaceholderResolver;
import dev.store.server.configuration.content.reference.Content;
import dev.store.server.configuration.content.reference.EntryResolver;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves placeholders for one read or subscriber at one revision, and audits the secrets that it shows. It uses the reader's canary
 * versions and permissions, which may be narrower than the author's. It reads from the disk. Not thread-safe.
 */
public final class ResolvingReader implements EntryResolver.Reader {
    private final ConfigKeyspaceReader stored;
    private final Secrets secrets;
    private final SharedResolutions shared;
    private final CanaryCandidate instance;
    private final Consumer<RequiredPermission> require;
    private final ObjLongConsumer<EntryName> audit;

    private final EntryResolver resolver = new EntryResolver(this);
    private final Set<EntryName> audited = new HashSet<>();

    /**
     * @param require throws if the reader lacks a permission
     * @param audit records that the reader has seen a secret version
     */
    public ResolvingReader(
            ConfigKeyspaceReader stored,
            Secrets secrets,
            SharedResolutions shared,
            CanaryCandidate instance,
            Consumer<RequiredPermission> require,
            ObjLongConsumer<EntryName> audit) {
        this.stored = stored;
        this.secrets = secrets;
        this.shared = shared;
        this.instance = instance;
        this.require = require;
        this.audit = audit;
    }

    /** Resolves a version that has its content, and audits the secrets that it uses. The result is secret if any of them is. */
    public ConfigEntry read(Caller caller, EntryName name, ConfigEntry version) {
        Resolution resolution = resolve(
                name, version, placeholders -> placeholders.readBy(caller).resolve(name, version));
        audit(resolution);
        if (resolution.error() != null) {
            throw resolution.error();
        }
        return resolution.entry();
    }

    /** Resolves a version that has its content. Call {@link #audit} before the reader sees the result or its error. */
    Resolution resolve(EntryName name, ConfigEntry version) {
        return resolve(name, version, placeholders -> placeholders.resolve(name, version));
    }

    private Resolution resolve(EntryName name, ConfigEntry version, Function<PlaceholderResolver, String> replace) {
        Set<Use> uses = new LinkedHashSet<>();
        ByteString content;
        try {
            content = ByteString.copyFromUtf8(replace.apply(resolver.placeholders(name.namespace(), uses::add)));
        } catch (StoreException e) {
            if (e.code() != ErrorCode.PLACEHOLDER_UNRESOLVED && e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            return Resolution.failed(version, List.copyOf(uses), version.getSecret() ? withheld(name, e) : e);
        }
        List<Use> used = List.copyOf(uses);
        ConfigEntry entry = version.toBuilder()
                .setContent(content)
                .setSizeBytes(content.size())
                .setChecksum(ByteString.copyFrom(Sha256.newDigest().digest(content.toByteArray())))
                .setSecret(version.getSecret() || used.stream().anyMatch(Use::secret))
                .setUsesGray(used.stream().anyMatch(Use::gray))
                .setResolution(ResolutionIds.of(used, false))
                .build();
        return new Resolution(entry, used, null);
    }

    /** The placeholders of a secret entry are a part of its content, so errors must not name them. */
    private static StoreException withheld(EntryName name, StoreException error) {
        return new StoreException(
                error.code(),
                "a placeholder in " + name + " cannot be replaced; " + SecretErrors.WITHHELD
                        + " (expected: existing values that you may read; write $${a/b} for a literal ${a/b})");
    }

    /** Whether this reader would get the same result as another one did: it may read, and gets, the same versions. */
    boolean wouldGet(Resolution other) {
        try {
            return other.uses().stream().allMatch(use -> use.equals(resolver.lookUp(use.name())));
        } catch (StoreException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            return false;
        }
    }

    /** Audits the secrets that a resolution used, each only once for this resolver. */
    void audit(Resolution resolution) {
        resolution.uses().stream().filter(Use::secret).forEach(use -> audit(use.name(), use.version()));
    }

    void audit(EntryName name, long version) {
        if (audited.add(name)) {
            audit.accept(name, version);
        }
    }

    /** A version with its content, without a permission check; null if it is no longer retained. */
    @Nullable
    ConfigEntry load(EntryName name, long number) {
        return stored.findVersion(name, number)
                .map(version -> secrets.open(stored, name, version))
                .orElse(null);
    }

    @Override
    public void require(RequiredPermission permission) {
        require.accept(permission);
    }

    @Override
    public Content open(Use use) {
        return shared.target(
                use,
                stored.revision(),
                () -> new Content(
                        use.name(), secrets.open(stored, use.name(), stored.version(use.name(), use.version()))));
    }

    @Override
    public Use find(EntryName name) {
        long number = stored.find(name)
                .map(record -> stored.versionFor(name, record, instance))
                .orElse(0L);
        if (number == 0) {
            return Use.missing(name);
        }
        ConfigEntry version = stored.version(name, number);
        return new Use(name, number, version.getSecret(), version.getGray());
    }
}
