package dev.store.server.configuration.delivery.spring;

import com.google.common.collect.Sets;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigKey;
import dev.store.server.configuration.content.spring.ImportLocation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides where the application ends in the name of a merged file, such as {@code quotes-eu-west.json}. The Config Server always
 * splits at the last dash, and so serves the wrong properties for a profile with a dash. This class asks the entries instead. The
 * last dash counts unless they point to another one, and the request fails if they point to several.
 *
 * @param snapshots creates the snapshot for the reads of one split
 */
record FileNameSplit(
        EntryReader reader, Supplier<SpringEntrySnapshot> snapshots, List<String> groups, CloudPlatform platform) {
    /** A profile that no entry names. */
    private static final String UNKNOWN_PROFILE = "0.unknown.0";

    private static final Set<ErrorCode> UNUSABLE =
            Set.of(ErrorCode.PERMISSION_DENIED, ErrorCode.PLACEHOLDER_UNRESOLVED, ErrorCode.RESULT_TOO_LARGE);

    /**
     * What the entries say about one split.
     *
     * @param hasEntry whether each application has an entry of its own
     * @param byProfile the names of the documents that only this split's profile activates
     */
    private record Split(ConfigRequest request, boolean hasEntry, Set<String> byProfile) {}

    /** Returns the request as the caller meant it. */
    CompletableFuture<ConfigRequest> choose(ConfigRequest request) {
        List<ConfigRequest> earlier = request.earlierSplits();
        if (earlier.isEmpty()) {
            return CompletableFuture.completedFuture(request);
        }
        // One at a time, because each has the memory budget of a response.
        CompletableFuture<List<Split>> others = CompletableFuture.completedFuture(List.of());
        for (ConfigRequest other : earlier) {
            others = others.thenCompose(found -> examineOther(other)
                    .thenApply(split -> split.hasEntry || !split.byProfile.isEmpty()
                            ? Stream.concat(found.stream(), Stream.of(split)).toList()
                            : found));
        }
        return others.thenCompose(found -> found.isEmpty()
                ? CompletableFuture.completedFuture(request)
                : hasEntry(request)
                        .thenCompose(hasEntry -> byProfile(request)
                                .thenApply(names -> choose(new Split(request, hasEntry, names), found))));
    }

    private static ConfigRequest choose(Split last, List<Split> others) {
        // The entry quotes-eu-west.yml belongs to every split, so it says nothing.
        Set<String> ofOthers =
                others.stream().flatMap(other -> other.byProfile.stream()).collect(Collectors.toSet());
        boolean lastFits = last.hasEntry || !ofOthers.containsAll(last.byProfile);
        List<Split> rivals = others.stream()
                .filter(other -> !last.byProfile.containsAll(other.byProfile) || (other.hasEntry && !lastFits))
                .toList();
        if (rivals.isEmpty()) {
            return last.request;
        }
        if (!lastFits && rivals.size() == 1 && !rivals.getFirst().byProfile.isEmpty()) {
            return rivals.getFirst().request;
        }
        String paths = Stream.concat(Stream.of(last), rivals.stream())
                .map(split -> split.request.application() + "/" + split.request.profile())
                .collect(Collectors.joining(" or "));
        throw SpringErrors.badRequest("the file name can mean " + paths
                + " (APPLICATION/PROFILE); request that path, or use a profile without a dash");
    }

    /** Another application's broken or forbidden entries must not fail this request. */
    private CompletableFuture<Split> examineOther(ConfigRequest request) {
        return hasEntry(request)
                .exceptionally(failure -> ifUnusable(failure, false))
                .thenCompose(hasEntry -> byProfile(request)
                        .exceptionally(failure -> ifUnusable(failure, Set.of()))
                        .thenApply(names -> new Split(request, hasEntry, names)));
    }

    private static <T> T ifUnusable(Throwable failure, T result) {
        Throwable cause = GrpcErrors.unwrap(failure);
        if (cause instanceof SpringErrors.RequestException
                || (cause instanceof StoreException error && UNUSABLE.contains(error.code()))) {
            return result;
        }
        throw new CompletionException(cause);
    }

    private CompletableFuture<Boolean> hasEntry(ConfigRequest request) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (String application : request.applications()) {
            List<ConfigKey> keys = groups.stream()
                    .flatMap(group -> ImportLocation.root(group).keys(List.of(application), "").stream())
                    .filter(EntryReader::isValid)
                    .toList();
            if (!application.equals(ConfigRequest.SHARED)) {
                all = all.thenCombine(reader.metadata(keys), (before, found) -> before && !found.isEmpty());
            }
        }
        return all;
    }

    /** Compares with a request without the profiles that depend on the split: those with a dash, or else the first. */
    private CompletableFuture<Set<String>> byProfile(ConfigRequest request) {
        List<String> profiles = new ArrayList<>(request.profiles());
        if (!profiles.removeIf(profile -> profile.contains("-"))) {
            profiles.removeFirst();
        }
        profiles.addFirst(UNKNOWN_PROFILE);
        ConfigRequest without = new ConfigRequest(
                request.application(), String.join(",", profiles), request.label(), request.form(), "");
        return snapshots
                .get()
                .compute(entries -> Sets.difference(documents(entries, request), documents(entries, without)));
    }

    private Set<String> documents(SpringEntrySource entries, ConfigRequest request) {
        Set<String> names = new HashSet<>();
        for (String group : groups) {
            ConfigLoader.load(entries, request, group, platform).forEach(document -> names.add(document.name()));
        }
        return names;
    }
}
