package dev.store.api.configuration;

import dev.store.api.v1.ConfigPublishRequest;

/**
 * A set of configuration entries that are published atomically, at one revision. Immutable; each method returns a new
 * one.
 */
public final class Release {
    private final ConfigPublishRequest request;

    private Release(ConfigPublishRequest request) {
        this.request = request;
    }

    /** A release of 1 to 64 entries. */
    public static Release of(Draft... drafts) {
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder();
        for (Draft draft : drafts) {
            request.addDrafts(draft.toProto());
        }
        return new Release(request.build());
    }

    /** Adds an entry. */
    public Release and(Draft draft) {
        return new Release(request.toBuilder().addDrafts(draft.toProto()).build());
    }

    /** Sets the author. */
    public Release author(String author) {
        return new Release(request.toBuilder().setAuthor(author).build());
    }

    /** Sets a comment on the reason for the change. */
    public Release comment(String comment) {
        return new Release(request.toBuilder().setComment(comment).build());
    }

    /** Creates a new version even if an entry is unchanged. */
    public Release force() {
        return new Release(request.toBuilder().setForce(true).build());
    }

    /** Validates the release and returns the diffs, without changing anything. */
    public Release dryRun() {
        return new Release(request.toBuilder().setDryRun(true).build());
    }

    ConfigPublishRequest toProto() {
        return request;
    }
}
