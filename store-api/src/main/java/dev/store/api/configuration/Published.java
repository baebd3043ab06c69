package dev.store.api.configuration;

import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ResponseHeader;
import java.util.List;

/**
 * The result of a publish, rollback or delete request.
 *
 * @param revision the revision of the write
 * @param outcomes one result per entry, in request order
 */
public record Published(long revision, List<Outcome> outcomes) {
    /**
     * The result for one entry.
     *
     * @param name the entry
     * @param version its newest version after the request
     * @param previousVersion its newest version before the request; 0 if it did not exist
     * @param changed whether a version was created
     * @param diff for a dry run, the change as a unified diff
     */
    public record Outcome(ConfigName name, long version, long previousVersion, boolean changed, String diff) {}

    static Published of(ResponseHeader header, List<ConfigOutcome> outcomes) {
        return new Published(
                header.getRevision(),
                outcomes.stream()
                        .map(outcome -> new Outcome(
                                ConfigName.of(outcome.getKey()),
                                outcome.getVersion(),
                                outcome.getPreviousVersion(),
                                outcome.getChanged(),
                                outcome.getDiff()))
                        .toList());
    }

    /** The result for the first entry. */
    public Outcome first() {
        return outcomes.get(0);
    }
}
