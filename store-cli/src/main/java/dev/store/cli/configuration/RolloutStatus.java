package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.HealthGate;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.print.Text;
import java.time.Duration;
import java.util.List;

/** Queries the rollout status of an entry, the version that each subscriber has acknowledged, and waits for it to change. */
final class RolloutStatus {
    private static final long POLL_MILLIS = 200;

    private final BlockingClient client;
    private final String namespace;
    private final String entry;

    /** When all members last responded. */
    private long respondedNanos = System.nanoTime();

    /**
     * The result of a wait for the canary version.
     *
     * @param version the canary version; 0 if no canary release is active
     * @param obstacle why it must not be promoted; empty if it may
     * @param failed whether an instance has failed with it
     */
    record Trial(long version, String obstacle, boolean failed) {}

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

    /** The ids of the subscribers that do not run their target version. */
    static List<String> behind(ConfigReceiptsResponse response) {
        return response.getReceiptsList().stream()
                .filter(receipt -> !HealthGate.isRunning(receipt)
                        // The failure can be that of a canary version which has been aborted since.
                        && (receipt.getMeantVersion() != receipt.getRunningVersion()
                                || receipt.getMeantVersion() == 0
                                || receipt.getMeantVersion() == response.getGrayVersion()))
                .map(receipt -> receipt.getInstance().getId())
                .toList();
    }

    /** Waits until the canary version has passed the {@link HealthGate}. A soak time that has begun may outlast the deadline. */
    Trial awaitCanary(long deadline, Duration soak) {
        long grace = memberGrace(deadline);
        HealthGate gate = null;
        long version = 0;
        while (true) {
            ConfigReceiptsResponse response = fetch();
            if (response.getRejectedByCount() > 0) {
                return new Trial(response.getGrayVersion(), rejected(response), false);
            } else if (response.getGrayVersion() == 0) {
                return new Trial(0, "", false);
            } else if (gate == null || version != response.getGrayVersion()) {
                version = response.getGrayVersion();
                gate = new HealthGate(soak, HealthGate.GRACE, true, System::nanoTime);
            }
            HealthGate.Verdict verdict = gate.observe(
                    response.getReceiptsList(),
                    receipt -> receipt.getMeantVersion() == response.getGrayVersion(),
                    silent(response, grace));
            if (verdict.outcome() == HealthGate.Outcome.PASS) {
                return new Trial(version, "", false);
            } else if (verdict.outcome() == HealthGate.Outcome.FAIL) {
                return new Trial(version, Text.escapeControls(verdict.reason()), true);
            } else if (!gate.isSoaking() && System.nanoTime() - deadline >= 0) {
                return new Trial(
                        version,
                        "version " + version + " has not passed before the timeout: "
                                + Text.escapeControls(verdict.reason())
                                + (response.getSilentMembersCount() == 0
                                        ? ""
                                        : "; unresponsive members: " + response.getSilentMembersList()),
                        false);
            }
            pause(POLL_MILLIS);
        }
    }

    /** Waits until no subscriber is behind, and returns an empty string. At the deadline, returns a message that names the others. */
    String awaitAll(long deadline) {
        long grace = memberGrace(deadline);
        while (true) {
            ConfigReceiptsResponse response = fetch();
            List<String> behind = behind(response);
            if (silent(response, grace).isEmpty() && behind.isEmpty()) {
                return "";
            } else if (System.nanoTime() - deadline >= 0) {
                return "behind: " + behind + ", unresponsive members: " + response.getSilentMembersList()
                        + " (expected: all subscribers run their target version before the timeout)"
                        + rejection(response, behind);
            }
            pause(POLL_MILLIS);
        }
    }

    /** After this time, the subscribers of a failed member have reconnected to another member. */
    private long memberGrace(long deadline) {
        respondedNanos = System.nanoTime();
        return Math.min((deadline - respondedNanos) / 2, HealthGate.GRACE.toNanos());
    }

    /** The members whose response is still awaited. */
    private List<String> silent(ConfigReceiptsResponse response, long grace) {
        if (response.getSilentMembersCount() == 0) {
            respondedNanos = System.nanoTime();
        }
        return System.nanoTime() - respondedNanos >= grace ? List.of() : response.getSilentMembersList();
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

    static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(ErrorCode.CANCELED, "interrupted");
        }
    }
}
