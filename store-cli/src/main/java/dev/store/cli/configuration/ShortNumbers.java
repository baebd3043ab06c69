package dev.store.cli.configuration;

import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRequest;
import dev.store.cli.call.BlockingClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Expands abbreviated numbers of versions and change requests, which are long after a restore: {@code ..100} is the one number that
 * ends with these digits. The dots are required, because a bare 100 may mean a request or a version that the restore has lost.
 */
final class ShortNumbers {
    private static final String DOTS = "..";

    private ShortNumbers() {}

    static long version(BlockingClient client, String namespace, String entry, String given) {
        return expand(
                "version",
                given,
                before -> client
                        .unary(
                                ConfigGrpc.getHistoryMethod(),
                                ConfigHistoryRequest.newBuilder()
                                        .setNamespace(namespace)
                                        .setKey(ConfigText.key(entry))
                                        .setBeforeVersion(before)
                                        .build())
                        .getVersionsList()
                        .stream()
                        .map(ConfigEntry::getVersion)
                        .toList());
    }

    static long request(BlockingClient client, String namespace, String given) {
        return expand(
                "request",
                given,
                before -> client
                        .unary(
                                ReviewGrpc.getListMethod(),
                                ReviewListRequest.newBuilder()
                                        .setNamespace(namespace)
                                        .setClosed(true)
                                        .setBeforeId(before)
                                        .build())
                        .getRequestsList()
                        .stream()
                        .map(ChangeRequest::getId)
                        .toList());
    }

    /** @param pageBefore lists the next numbers below one in falling order; 0 starts at the highest */
    static long expand(String what, String given, LongFunction<List<Long>> pageBefore) {
        if (!given.startsWith(DOTS)) {
            try {
                return Long.parseLong(given);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                        what + ": " + given + " (expected: a number, or its last digits, as in ..100)", e);
            }
        }
        String digits = given.substring(DOTS.length());
        List<Long> matches = new ArrayList<>();
        List<Long> page = digits.isEmpty() ? List.of() : pageBefore.apply(0);
        while (!page.isEmpty()) {
            page.stream().filter(number -> number.toString().endsWith(digits)).forEach(matches::add);
            page = matches.size() > 1 ? List.of() : pageBefore.apply(page.get(page.size() - 1));
        }
        if (matches.size() != 1) {
            throw new IllegalArgumentException(what + ": " + given + " matches "
                    + (matches.isEmpty() ? "nothing" : matches.get(0) + " and " + matches.get(1))
                    + " (expected: the last digits of exactly one number)");
        }
        return matches.get(0);
    }
}
