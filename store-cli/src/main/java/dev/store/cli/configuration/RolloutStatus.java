package dev.store.cli.configuration;

import dev.store.api.configuration.Receipts;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.print.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Queries the rollout status of an entry: the version that each subscriber has acknowledged. */
final class RolloutStatus {
    private static final long POLL_MILLIS = 200;

    /** After this time, the subscribers of a failed member have reconnected to another member. */
    private static final long UNRESPONSIVE_GRACE_MILLIS = 10_000;

    private final BlockingClient client;
    private final String namespace;
    private final String entry;

    /** The last rejection of each subscriber, by id, until it runs its target version. */
    private final Map<String, ConfigReceipt> rejections = new HashMap<>();

    /** The canary version for which each subscriber was last seen to be selected, by id. */
    private final Map<String, Long> selected = new TreeMap<>();

    private ConfigReceiptsResponse awaited = ConfigReceiptsResponse.getDefaultInstance();

    RolloutStatus(BlockingClient client, String namespace, String entry) {
        this.client = client;
        this.namespace = namespace;
        this.entry = entry;
    }

    ConfigReceiptsResponse fetch() {
        return client.unary(
                ConfigGrpc.getReceiptsMethod(),
                ConfigReceiptsRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(ConfigText.key(entry))
                        .build());
    }

    /**
     * Returns the ids of the subscribers that do not run their target version.
     *
     * @param canaryOnly whether to check only the subscribers that the canary release selects; the others may be rejecting
     *     the version that it replaces
     */
    static List<String> behind(ConfigReceiptsResponse response, boolean canaryOnly) {
        List<String> behind = new ArrayList<>();
        for (ConfigReceipt receipt : response.getReceiptsList()) {
            boolean counts = !canaryOnly
                    || response.getGrayVersion() == 0
                    || receipt.getMeantVersion() == response.getGrayVersion();
            // A deleted entry has no target version, but a subscriber can reject the deletion.
            boolean lags = receipt.getMeantVersion() == 0
                    ? !receipt.getFailure().isEmpty()
                    : receipt.getMeantVersion() != receipt.getRunningVersion()
                            || (receipt.getMeantVersion() == response.getGrayVersion()
                                    && !receipt.getFailure().isEmpty());
            if (counts && lags) {
                behind.add(receipt.getInstance().getId());
            }
        }
        return behind;
    }

    /**
     * Waits until no subscriber is behind and returns an empty string. At the deadline, returns a message that lists
     * the lagging subscribers and unresponsive members. A canary version also needs a subscriber, and no recorded rejection.
     */
    String await(long deadline, boolean canaryOnly) {
        return await(deadline, canaryOnly, 0);
    }

    /** @param soakNanos how long the subscribers must then keep running one canary version, even beyond the deadline */
    String await(long deadline, boolean canaryOnly, long soakNanos) {
        long soaking = 0;
        long runningSince = 0;
        long allResponded = System.nanoTime();
        long grace = Math.min((deadline - allResponded) / 2, UNRESPONSIVE_GRACE_MILLIS * 1_000_000);
        while (true) {
            ConfigReceiptsResponse response = withEarlierRejections(fetch());
            awaited = response;
            List<String> behind = behind(response, canaryOnly);
            List<String> gone = canaryOnly ? gone(response) : List.of();
            if (canaryOnly && response.getRejectedByCount() > 0) {
                return rejected(response);
            }
            boolean untested = canaryOnly
                    && response.getGrayVersion() != 0
                    && response.getReceiptsList().stream()
                            .noneMatch(receipt -> receipt.getMeantVersion() == response.getGrayVersion());
            long fetch = System.nanoTime();
            if (response.getSilentMembersCount() == 0) {
                allResponded = fetch;
            }
            boolean running = !untested
                    && behind.isEmpty()
                    && gone.isEmpty()
                    && (response.getSilentMembersCount() == 0 || fetch - allResponded >= grace);
            if (!running || soaking != response.getGrayVersion()) {
                soaking = running ? response.getGrayVersion() : 0;
                runningSince = fetch;
            }
            if (running && (soaking == 0 || fetch - runningSince >= soakNanos)) {
                return "";
            }
            if (!running && fetch - deadline >= 0) {
                return (untested ? "no subscriber runs version " + response.getGrayVersion() : "behind: " + behind)
                        + (gone.isEmpty() ? "" : Text.escapeControls(", disconnected during the wait: " + gone))
                        + ", unresponsive members: " + response.getSilentMembersList()
                        + " (expected: all subscribers run their target version before the timeout)"
                        + rejection(response, behind);
            }
            pause();
        }
    }

    /** The subscribers that got the canary version during this wait, and are no longer connected. It may have crashed them. */
    private List<String> gone(ConfigReceiptsResponse response) {
        long canary = response.getGrayVersion();
        selected.values().removeIf(version -> version != canary);
        Set<String> gone = new TreeSet<>(selected.keySet());
        for (ConfigReceipt receipt : response.getReceiptsList()) {
            String id = receipt.getInstance().getId();
            gone.remove(id);
            if (canary != 0 && receipt.getMeantVersion() == canary) {
                selected.put(id, canary);
            } else {
                selected.remove(id);
            }
        }
        return List.copyOf(gone);
    }

    /** Adds the subscribers that rejected the canary version and then disconnected. Older members do not record that. */
    private ConfigReceiptsResponse withEarlierRejections(ConfigReceiptsResponse response) {
        rejections
                .values()
                .removeIf(receipt ->
                        response.getGrayVersion() == 0 || receipt.getMeantVersion() != response.getGrayVersion());
        Map<String, ConfigReceipt> disconnected = new HashMap<>(rejections);
        for (ConfigReceipt receipt : response.getReceiptsList()) {
            String id = receipt.getInstance().getId();
            disconnected.remove(id);
            if (receipt.getRunningVersion() == receipt.getMeantVersion()) {
                rejections.remove(id);
            } else if (!receipt.getFailure().isEmpty() && !receipt.getFailure().equals(Receipts.NEEDS_RESTART)) {
                rejections.put(id, receipt);
            }
        }
        return response.toBuilder().addAllReceipts(disconnected.values()).build();
    }

    /** The status with which {@link #await} last returned. */
    ConfigReceiptsResponse awaited() {
        return awaited;
    }

    /** Describes the recorded rejections of the canary version. */
    static String rejected(ConfigReceiptsResponse response) {
        return "version " + response.getGrayVersion() + " was rejected by "
                + Text.escapeControls(String.join(", ", response.getRejectedByList()))
                + rejection(response, response.getRejectedByList());
    }

    private static String rejection(ConfigReceiptsResponse response, List<String> behind) {
        return response.getReceiptsList().stream()
                .filter(receipt -> !receipt.getFailure().isEmpty()
                        && behind.contains(receipt.getInstance().getId()))
                .findFirst()
                .map(receipt -> Text.escapeControls(
                        "; " + receipt.getInstance().getId() + " reported: " + receipt.getFailure()))
                .orElse("");
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(ErrorCode.CANCELED, "interrupted");
        }
    }
}
