package dev.store.server.service.configuration.publish;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.service.configuration.request.ConfigRequests;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import dev.store.server.service.configuration.state.EntryState;
import dev.store.server.service.configuration.state.EntryVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The steps that secret entries add to one publication. */
final class SecretDrafts {
    /** Replaces the description of such a difference, which quotes the value. */
    static final String SPRING_DIFFERENCE = "Spring reads a value differently than the schema does; put it in quotes";

    private final ConfigContext context;
    private final Caller caller;

    /** For each entry, a version that is known to have the content of the draft. */
    private final Map<EntryName, Long> sameContent = new ConcurrentHashMap<>();

    SecretDrafts(ConfigContext context, Caller caller) {
        this.context = context;
        this.caller = caller;
    }

    /** Whether a draft results in a secret version. */
    static boolean isSecret(Publication.Item item, @Nullable EntryState state) {
        return item.draft().getSecret() || EntryState.isSecret(state);
    }

    /** Completes when the drafts can be encrypted and {@linkplain #hasSameContent compared}. */
    CompletableFuture<?> prepare(List<Publication.Item> items, BaseStates bases) {
        List<Publication.Item> secret = items.stream()
                .filter(item -> isSecret(item, bases.state(item.name())))
                .toList();
        if (secret.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        for (Publication.Item item : secret) {
            if (context.validator().hasRule(item.name())) {
                throw ConfigRequests.invalid(
                        "secret", item.name().toString(), "an entry that is not a traffic policy or a gateway");
            }
        }
        ReadOptions local = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .build();
        return context.secrets()
                .prepare()
                .thenCompose(ready -> context.records().reads().large(local, view -> {
                    secret.forEach(item -> compare(new ConfigKeyspaceReader(view), item));
                    return true;
                }));
    }

    /** A caller that may not reveal the entry must not be able to test guesses, so its draft is always a change. */
    private void compare(ConfigKeyspaceReader stored, Publication.Item item) {
        EntryName name = item.name();
        stored.find(name)
                .filter(record -> record.getSecret() && !record.getDeleted() && record.getNewestVersion() > 0)
                .filter(record -> context.secrets().mayReveal(caller, name))
                .ifPresent(record -> {
                    ByteString sealed = stored.sealedContent(name, record.getNewestVersion());
                    if (context.secrets().hasContent(name, sealed, item.draft().getContent())) {
                        sameContent.put(name, record.getNewestVersion());
                    }
                });
    }

    /** Whether the newest version of an entry is secret and has the content of its draft. */
    boolean hasSameContent(EntryState state) {
        return sameContent.getOrDefault(state.name(), -1L) == state.newestNumber();
    }

    /** The record of a new version, with the content encrypted if it is secret. */
    ConfigVersionRecord record(EntryName name, ConfigEntry next) {
        return EntryVersion.record(
                next.getSecret() ? EntryVersion.sealed(next, context.secrets().seal(name, next.getContent())) : next);
    }

    /** Whether a version turns its entry into a secret one. The older versions are then deleted. */
    static boolean becomesSecret(@Nullable EntryState state, ConfigEntry next) {
        return next.getSecret() && !EntryState.isSecret(state);
    }

    /** The warnings for an entry that {@link #becomesSecret}. */
    List<String> warnings(EntryName name, @Nullable EntryState state) {
        List<String> warnings = new ArrayList<>();
        if (state != null && state.modRevision() != 0) {
            warnings.add(name + ": its earlier versions are deleted, but the log and the backups still hold them"
                    + " unencrypted; change the passwords that they contained");
        }
        if (context.authorizer().table().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            warnings.add("access control is not enforced, so every client can read secret entries");
        }
        return warnings;
    }
}
