package dev.store.api.configuration;

import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsResponse;
import java.util.List;

/**
 * The rollout status of an entry: the version that each subscriber runs.
 *
 * @param subscribers the connected subscribers, sorted by id
 * @param silentMembers members that did not respond; their subscribers are missing from the list
 */
public record Receipts(List<Subscriber> subscribers, List<String> silentMembers) {
    /**
     * The failure of a subscriber that will run a version once it restarts. That is no rejection, so it does not count against a
     * canary release.
     */
    public static final String NEEDS_RESTART = "needs restart to apply this version";

    /**
     * The rollout status of one subscriber.
     *
     * @param id its id
     * @param address its address
     * @param member the member that serves it
     * @param meant its target version; 0 if the entry does not exist for it
     * @param sent the version last sent to it; 0 if none
     * @param running the version that it last acknowledged as running; 0 if none
     * @param failure why it could not apply the sent version; empty on success
     */
    public record Subscriber(
            String id, String address, String member, long meant, long sent, long running, String failure) {
        /** Whether the subscriber runs its target version. */
        public boolean upToDate() {
            return meant == 0 || running == meant;
        }
    }

    static Receipts of(ConfigReceiptsResponse response) {
        return new Receipts(
                response.getReceiptsList().stream().map(Receipts::subscriber).toList(),
                List.copyOf(response.getSilentMembersList()));
    }

    /** The status of only those subscribers that the active canary release selects. */
    static Receipts ofGray(ConfigReceiptsResponse response) {
        Receipts all = of(response);
        return new Receipts(
                all.subscribers.stream()
                        .filter(subscriber -> subscriber.meant == response.getGrayVersion())
                        .toList(),
                all.silentMembers);
    }

    private static Subscriber subscriber(ConfigReceipt receipt) {
        return new Subscriber(
                receipt.getInstance().getId(),
                receipt.getInstance().getAddress(),
                receipt.getMember(),
                receipt.getMeantVersion(),
                receipt.getSentVersion(),
                receipt.getRunningVersion(),
                receipt.getFailure());
    }

    /** Whether all members responded, and all subscribers run their target version. */
    public boolean complete() {
        return silentMembers.isEmpty() && subscribers.stream().allMatch(Subscriber::upToDate);
    }
}
