package dev.store.server.configuration.delivery.spring;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * A consistent snapshot of the configuration entries that one request has read.
 *
 * <p>The entries themselves name further entries, through imports and profile groups. The computation of a response is
 * therefore synchronous code that stops when it needs an entry that is not in the cache, and runs again after the read.
 * At the end, all versions are read once more. If one has changed, the request starts over, so that it never mixes two
 * publications.
 *
 * <p>One step runs at a time, so the fields need no lock.
 */
final class SpringEntrySnapshot implements SpringEntrySource {
    static final long MAX_BYTES = 8L << 20;
    static final int MAX_NAMES = 5_000;
    private static final long MAX_PROPERTY_CHARACTERS = 2 * MAX_BYTES;
    private static final int ATTEMPTS = 5;

    private final EntryReader reader;
    private final LongConsumer reserve;
    private final ResponseBudget budget;
    private final Executor worker;
    private final Set<ConfigKey> requested = new LinkedHashSet<>();
    private final Map<ConfigKey, EntryCache.Loaded> entries = new HashMap<>();
    private final Map<ConfigKey, List<SpringDocument>> parsed = new HashMap<>();
    private long bytes;
    private long propertyCharacters;

    /** Stops a computation until a read has finished. */
    private static final class PendingReadException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient CompletableFuture<?> read;

        PendingReadException(CompletableFuture<?> read) {
            super(null, null, false, false);
            this.read = read;
        }
    }

    /**
     * Creates an empty snapshot.
     *
     * @param reserve receives the total size before contents are read, and may throw to postpone the request
     * @param worker runs the computation
     */
    SpringEntrySnapshot(EntryReader reader, LongConsumer reserve, ResponseBudget budget, Executor worker) {
        this.reader = reader;
        this.reserve = reserve;
        this.budget = budget;
        this.worker = worker;
    }

    /** Runs a computation, which must have no side effects, on consistent entries. */
    <T> CompletableFuture<T> compute(Function<SpringEntrySource, T> computation) {
        return compute(computation, 1);
    }

    private <T> CompletableFuture<T> compute(Function<SpringEntrySource, T> computation, int attempt) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(() -> computation.apply(this), worker);
        return result.handle((_, failure) -> Optional.ofNullable(failure).map(GrpcErrors::unwrap))
                .thenCompose(failure -> {
                    if (failure.orElse(null) instanceof PendingReadException pending) {
                        return pending.read.thenCompose(_ -> compute(computation, attempt));
                    }
                    // A failure can also be the result of mixed publications.
                    return isCurrent().thenCompose(current -> current ? result : startOver(computation, attempt));
                });
    }

    private <T> CompletableFuture<T> startOver(Function<SpringEntrySource, T> computation, int attempt) {
        if (attempt == ATTEMPTS) {
            throw new StoreException(
                    ErrorCode.OVERLOADED, "the entries changed during each of " + ATTEMPTS + " reads; try again");
        }
        entries.clear();
        parsed.clear();
        return new SpringEntrySnapshot(reader, reserve, budget.renewed(), worker).compute(computation, attempt + 1);
    }

    private CompletableFuture<Boolean> isCurrent() {
        return reader.metadata(List.copyOf(requested))
                .thenApply(now -> versions(now)
                        .equals(versions(entries.values().stream()
                                .map(EntryCache.Loaded::entry)
                                .toList())));
    }

    private static Map<ConfigKey, Long> versions(List<ConfigEntry> entries) {
        return entries.stream().collect(Collectors.toMap(ConfigEntry::getKey, ConfigEntry::getVersion));
    }

    private CompletableFuture<Void> read(List<ConfigKey> keys) {
        requested.addAll(keys);
        if (requested.size() > MAX_NAMES) {
            throw tooLarge(MAX_NAMES + " possible entry names");
        }
        return reader.metadata(keys).thenCompose(found -> {
            long expected =
                    bytes + found.stream().mapToLong(ConfigEntry::getSizeBytes).sum();
            checkSize(expected);
            reserve.accept(expected);
            // One at a time, because placeholders can make an entry much larger.
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (ConfigEntry metadata : found) {
                done = done.thenCompose(previous -> reader.content(metadata)).thenAccept(this::add);
            }
            return done;
        });
    }

    private void add(EntryCache.Loaded loaded) {
        ConfigEntry entry = loaded.entry();
        bytes += entry.getSizeBytes();
        checkSize(bytes);
        budget.charge(entry.getSerializedSize());
        if (entry.hasKey()) {
            entries.put(entry.getKey(), loaded);
        }
    }

    private static void checkSize(long bytes) {
        if (bytes > MAX_BYTES) {
            throw tooLarge(MAX_BYTES + " bytes");
        }
    }

    private static StoreException tooLarge(String limit) {
        return new StoreException(
                ErrorCode.RESULT_TOO_LARGE,
                "the configuration of the application has more than " + limit + "; use fewer or smaller entries");
    }

    @Override
    public ResponseBudget budget() {
        return budget;
    }

    @Override
    public List<ConfigEntry> existing(List<ConfigKey> keys) {
        List<ConfigKey> missing = keys.stream()
                .filter(key -> !requested.contains(key) && EntryReader.isValid(key))
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            CompletableFuture<?> read =
                    CompletableFuture.completedFuture(missing).thenCompose(this::read);
            if (read.state() != Future.State.SUCCESS) {
                throw new PendingReadException(read);
            }
        }
        return keys.stream()
                .map(entries::get)
                .filter(Objects::nonNull)
                .map(EntryCache.Loaded::entry)
                .toList();
    }

    @Override
    public List<SpringDocument> documents(ConfigEntry entry) {
        return parsed.computeIfAbsent(entry.getKey(), key -> {
            List<SpringDocument> documents = parse(Objects.requireNonNull(entries.get(key)));
            propertyCharacters +=
                    documents.stream().mapToLong(SpringDocument::characters).sum();
            if (propertyCharacters > MAX_PROPERTY_CHARACTERS) {
                throw tooLarge(MAX_PROPERTY_CHARACTERS + " characters of properties");
            }
            return documents;
        });
    }

    private List<SpringDocument> parse(EntryCache.Loaded loaded) {
        if (loaded.documents() != null) {
            budget.charge(loaded.documentBytes());
            return loaded.documents();
        }
        long before = budget.usedBytes();
        List<SpringDocument> documents = SpringDocument.parse(loaded.entry(), budget);
        reader.share(new EntryCache.Loaded(loaded.entry(), documents, budget.usedBytes() - before));
        return documents;
    }
}
