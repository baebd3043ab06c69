package dev.store.server.configuration.content.secret;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.ConfigRotateKeyResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.KeyringRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.peer.ClusterSurvey;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.peer.v1.HasMasterKeyRequest;
import dev.store.server.peer.v1.HasMasterKeyResponse;
import dev.store.server.peer.v1.KeyringPeerGrpc;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and rotates the keys of secret entries (envelope encryption). Data keys encrypt the content, and are stored in the
 * keyspace, encrypted with a master key. A rotation therefore rewrites one record, however many secrets there are. Thread-safe.
 */
public final class KeyManager extends KeyringPeerGrpc.KeyringPeerImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(KeyManager.class);
    private static final Caller JOB = Caller.job("secrets");
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);
    private static final long PEER_TIMEOUT_SECONDS = 3;
    private static final int MAX_DATA_KEYS = 5_000;

    private final ServerContext context;
    private final KeyringView view;
    private final MasterKeys masters;

    /** The last result of {@link #keyring}. Concurrent calls may compute it twice. */
    private volatile Keyring unwrapped;

    private volatile List<String> logged = List.of();

    /** The members that have a master key, that lack it, and that did not respond. */
    private record Holders(List<String> having, List<String> lacking, List<String> silent) {}

    public KeyManager(ServerContext context, KeyringView view) {
        this.context = context;
        this.view = view;
        this.masters =
                new MasterKeys(context.settings().get(SecretsSettings.class).keyFile());
        this.unwrapped = Keyring.unwrap(view.stored(), masters.keys());
    }

    /** Starts to follow the key file. */
    public void start() {
        context.threads().every(RELOAD_INTERVAL, "master-keys", () -> {
            if (context.settings().get(SecretsSettings.class).keyFile().isPresent()) {
                var _ = reload();
            }
            logNewProblems();
        });
    }

    private CompletableFuture<List<AesKey>> reload() {
        return context.reads().pool().submit(() -> {
            masters.reload();
            return masters.keys();
        });
    }

    private void logNewProblems() {
        List<String> problems = problems();
        problems.stream().filter(problem -> !logged.contains(problem)).forEach(LOG::warn);
        logged = problems;
    }

    /** Warnings for the member's status. */
    public List<String> problems() {
        return keyring().isLocked()
                ? List.of("this member cannot serve secret entries: " + masters.whyNoKey())
                : masters.failure().stream().toList();
    }

    @SuppressWarnings("ReferenceEquality")
    Keyring keyring() {
        Keyring known = unwrapped;
        if (known.stored() != view.stored() || known.masters() != masters.keys()) {
            known = Keyring.unwrap(view.stored(), masters.keys());
            unwrapped = known;
        }
        return known;
    }

    /** The error for content that this member cannot encrypt or decrypt. Clients then try another member. */
    StoreException noKey(EntryName entry) {
        Keyring keyring = keyring();
        String why;
        if (keyring.isLocked() || masters.keys().isEmpty()) {
            why = masters.whyNoKey();
        } else if (keyring.keys().stream().allMatch(Optional::isPresent)) {
            why = "it has not received the newest data key yet; try again";
        } else {
            why = "this version needs an earlier master key; add that key to secrets.key-file and run"
                    + " \"store config key rotate\", or publish the entry again";
        }
        return unusable("member " + context.replica().info().name() + " cannot use the secret " + entry + ": " + why);
    }

    private static StoreException unusable(String message) {
        return new StoreException(ErrorCode.NOT_READY, message, Map.of("reason", "master key"), null);
    }

    /** Completes once the cluster has a data key. The first secret creates it. */
    CompletableFuture<?> awaitDataKey() {
        if (!keyring().keys().isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return firstMasterKey().thenCompose(master -> {
            Keyring keyring = keyring();
            if (!keyring.keys().isEmpty()) {
                return CompletableFuture.completedFuture(CommandResult.getDefaultInstance());
            }
            return holders(master).thenCompose(holders -> {
                // Otherwise one member with a wrong file would make the files of all the others wrong.
                if (!holders.lacking.isEmpty() && holders.lacking.size() >= holders.having.size()) {
                    throw lacking(master, holders);
                }
                return addDataKey(JOB, keyring, master);
            });
        });
    }

    /** Serves {@code Config.RotateKey}. */
    public CompletableFuture<ConfigRotateKeyResponse> rotate(Caller caller) {
        return firstMasterKey()
                .thenCompose(master -> holders(master).thenCompose(holders -> {
                    if (!holders.lacking.isEmpty()) {
                        throw lacking(master, holders);
                    }
                    Keyring keyring = keyring();
                    return addDataKey(caller, keyring, master).thenApply(result -> {
                        if (!result.getTxn().getSucceeded()) {
                            throw new StoreException(
                                    ErrorCode.OVERLOADED, "the keys were changed concurrently; try again");
                        }
                        return ConfigRotateKeyResponse.newBuilder()
                                .setHeader(context.headers().at(result.getRevision()))
                                .setFingerprint(master.fingerprint())
                                .addAllWarnings(warnings(keyring, master, holders))
                                .build();
                    });
                }));
    }

    private static List<String> warnings(Keyring keyring, AesKey master, Holders holders) {
        List<String> warnings = new ArrayList<>();
        List<ByteString> wrapped = keyring.stored().wrappedKeys();
        if (!wrapped.isEmpty()
                && wrapped.stream().allMatch(key -> master.unwrap(key).isPresent())) {
            warnings.add("the first key in the file was already in use, so only a data key was added");
        }
        holders.silent.forEach(name -> warnings.add("member " + name + " did not respond; give it the new key file"));
        long lost = keyring.keys().stream().filter(Optional::isEmpty).count();
        if (lost > 0) {
            warnings.add("no master key in the file decrypts " + lost + " of the data keys, so older secrets cannot be"
                    + " read; add the old master key and rotate again, or publish those secrets again");
        }
        return warnings;
    }

    /** The first key in the file as it is now. The view is up to date when the future completes. */
    private CompletableFuture<AesKey> firstMasterKey() {
        return context.records()
                .fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> reload())
                .thenApply(keys -> {
                    if (keys.isEmpty() || masters.failure().isPresent()) {
                        throw unusable("member " + context.replica().info().name() + " has no master key: "
                                + masters.whyNoKey());
                    }
                    return keys.get(0);
                });
    }

    /** A data key that cannot be decrypted is kept as it is, because its master key may still be found. */
    private CompletableFuture<CommandResult> addDataKey(Caller caller, Keyring keyring, AesKey master) {
        if (keyring.keys().size() >= MAX_DATA_KEYS) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "data keys: " + MAX_DATA_KEYS + " (expected: fewer; the keys cannot be rotated again)");
        }
        KeyringRecord.Builder record = KeyringRecord.newBuilder().setMasterFingerprint(master.fingerprint());
        for (int i = 0; i < keyring.keys().size(); i++) {
            record.addWrappedKeys(keyring.keys()
                    .get(i)
                    .map(master::wrap)
                    .orElse(keyring.stored().wrappedKeys().get(i)));
        }
        record.addWrappedKeys(master.wrap(new AesKey(MasterKeyFile.generate())));
        ByteString key = RecordKey.of(RecordKind.KEYRING);
        return context.records()
                .commitAndAwaitViews(RecordCommand.by(caller.in(""))
                        .whenModifiedAt(key, keyring.stored().modRevision())
                        .put(key, record.build())
                        .build());
    }

    private static StoreException lacking(AesKey master, Holders holders) {
        return unusable("the master key " + master.fingerprint() + " of " + String.join(", ", holders.having)
                + " is missing on " + String.join(", ", holders.lacking)
                + "; give all members the same secrets.key-file");
    }

    private CompletableFuture<Holders> holders(AesKey master) {
        HasMasterKeyRequest request = HasMasterKeyRequest.newBuilder()
                .setFingerprint(master.fingerprint())
                .build();
        return ClusterSurvey.all(
                        context.replica().info(),
                        () -> response(true),
                        member -> KeyringPeerGrpc.newFutureStub(
                                        context.members().channel(member.clientEndpoint()))
                                .withDeadlineAfter(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .hasMasterKey(request))
                .thenApply(results -> {
                    Holders holders = new Holders(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
                    for (ClusterSurvey.Result<HasMasterKeyResponse> result : results) {
                        HasMasterKeyResponse response = result.response();
                        (response == null ? holders.silent : response.getPresent() ? holders.having : holders.lacking)
                                .add(result.member().name());
                    }
                    return holders;
                });
    }

    @Override
    public void hasMasterKey(HasMasterKeyRequest request, StreamObserver<HasMasterKeyResponse> call) {
        UnaryResponses.respond(
                call,
                () -> reload().thenApply(keys ->
                        response(keys.stream().anyMatch(key -> key.fingerprint().equals(request.getFingerprint())))));
    }

    private static HasMasterKeyResponse response(boolean present) {
        return HasMasterKeyResponse.newBuilder().setPresent(present).build();
    }
}
