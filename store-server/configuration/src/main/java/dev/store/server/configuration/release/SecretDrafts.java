package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.secret.LostReaders;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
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

    private static final String PUBLISH = ConfigGrpc.getPublishMethod().getFullMethodName();

    private final ConfigContext context;
    private final Caller caller;

    /** For each entry, a version that is known to have the content of the draft. */
    private final Map<EntryName, Long> sameContent = new ConcurrentHashMap<>();

    /** The secret entries that the latest attempt makes plain. */
    private volatile List<EntryName> madePlain = List.of();

    SecretDrafts(ConfigContext context, Caller caller) {
        this.context = context;
        this.caller = caller;
    }

    /** Whether a draft results in a secret version. */
    static boolean isSecret(Publication.Item item, @Nullable EntryState state) {
        return item.draft().getSecret()
                || (EntryState.isSecret(state) && !item.draft().getPlain());
    }

    /** Completes when the drafts can be encrypted and {@linkplain #hasSameContent compared}, or made plain. */
    CompletableFuture<?> prepare(List<Publication.Item> items, BaseStates bases) {
        List<EntryName> plain = items.stream()
                .filter(item -> item.draft().getPlain() && EntryState.isSecret(bases.state(item.name())))
                .map(Publication.Item::name)
                .toList();
        madePlain = plain;
        context.secrets().authorizePlain(caller, PUBLISH, plain);
        return prepareSecret(items, bases);
    }

    /** Records each entry that a committed publication has made plain as an administrative action. */
    void audit(long revision) {
        for (EntryName name : madePlain) {
            ConfigPublishRequest request = ConfigPublishRequest.newBuilder()
                    .setNamespace(name.namespace())
                    .addDrafts(ConfigDraft.newBuilder().setKey(name.toKey()).setPlain(true))
                    .build();
            context.authorizer().recordAdminAction(caller, PUBLISH, request, revision);
        }
    }

    private CompletableFuture<?> prepareSecret(List<Publication.Item> items, BaseStates bases) {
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

    /** The warnings about a version that changes whether its entry is secret, or is secret although nobody would expect it. */
    List<String> warnings(Publication.Item item, @Nullable EntryState state, ConfigEntry next, HarmCheck harms) {
        EntryName name = item.name();
        if (becomesSecret(state, next)) {
            return conversionWarnings(name, state != null && state.modRevision() != 0, harms);
        } else if (state == null || !EntryState.isSecret(state)) {
            return List.of();
        } else if (!next.getSecret()) {
            return List.of(name + " becomes plain, so it is stored unencrypted and every reader gets its content;"
                    + " its earlier versions stay secret");
        }
        return state.isLive() || item.draft().getSecret()
                ? List.of()
                : List.of(name + SecretEncoding.BECOMES_SECRET + " again, because it was secret when it was deleted;"
                        + " an administrator can publish it with --plain");
    }

    private List<String> conversionWarnings(EntryName name, boolean existed, HarmCheck harms) {
        List<String> warnings = new ArrayList<>();
        if (existed) {
            warnings.add(
                    name + SecretEncoding.BECOMES_SECRET + ": its earlier versions are deleted, but the log and the"
                            + " backups still hold them unencrypted; change the passwords that they contained");
        }
        if (context.authorizer().table().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            warnings.add("access control is not enforced, so every client can read secret entries");
        } else if (existed || name.group().equals(SpringCompatibilityCheck.GROUP)) {
            // A Spring application gets the entries of its group without naming them, so a new one can lock it out too.
            LostReaders lost = LostReaders.of(context.authorizer().table(), name, name);
            String loss = name + SecretEncoding.BECOMES_SECRET + ", so " + lost.describe();
            if (!lost.principals().isEmpty()) {
                harms.add(Harm.LOST_READERS, List.of(loss));
            }
            if (existed || !lost.principals().isEmpty()) {
                warnings.add(loss);
            }
        }
        return warnings;
    }
}
