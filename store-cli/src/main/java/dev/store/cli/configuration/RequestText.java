package dev.store.cli.configuration;

import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigReview;
import dev.store.api.v1.ReviewTarget;
import dev.store.cli.print.Json;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats change requests, and the reviews that the history records. */
final class RequestText {
    private static final int NAMED_TARGETS = 3;

    private RequestText() {}

    static String state(ChangeRequest request) {
        return request.getState().name().replace("STATE_", "").toLowerCase(Locale.ROOT);
    }

    /** A principal with its display name, if it has one. The name alone could be anybody's. */
    static String person(String principal, String displayName) {
        return displayName.isEmpty() ? principal : displayName + " <" + principal + ">";
    }

    /** Summarizes a request, as in "publish pay/limits.yaml". */
    static String change(ChangeRequest request) {
        String named = request.getTargetsList().stream()
                .limit(NAMED_TARGETS)
                .map(target -> (target.getSchema() && !request.getKind().endsWith("_schema") ? "schema " : "")
                        + new ConfigTarget(target.getGroup(), target.getName()))
                .collect(Collectors.joining(", "));
        int more = request.getTargetsCount() - NAMED_TARGETS;
        return request.getKind().replace('_', ' ') + " " + named + (more > 0 ? " and " + more + " more" : "");
    }

    /** Like {@link #change(ChangeRequest)}. Requests are numbered in each namespace, so it names any but the default. */
    static String change(ChangeRequest request, String namespace) {
        return change(request) + (namespace.isEmpty() || namespace.equals("default") ? "" : " in " + namespace);
    }

    /** Writes a request into the current JSON object. */
    static Json fields(Json json, ChangeRequest request) {
        json.field("id", request.getId())
                .field("state", state(request))
                .field("kind", request.getKind())
                .array("targets");
        for (ReviewTarget target : request.getTargetsList()) {
            json.object()
                    .field("group", target.getGroup())
                    .field("name", target.getName())
                    .field("base_version", target.getBaseVersion())
                    .field("schema", target.getSchema() || request.getKind().endsWith("_schema"))
                    .endObject();
        }
        return json.endArray()
                .field("requester", request.getRequester())
                .field("author", request.getAuthor())
                .field("comment", request.getComment())
                .field("submitted_at_ms", request.getSubmittedAtMs())
                .field("closed_by", request.getClosedBy())
                .field("closing_comment", request.getClosingComment())
                .field("closed_at_ms", request.getClosedAtMs())
                .field("requester_name", request.getRequesterName())
                .field("closed_by_name", request.getClosedByName());
    }

    static String review(ConfigReview review) {
        return review.getRequestId() == 0
                ? "approval overridden: " + review.getOverrideReason()
                : "request " + review.getRequestId() + " of " + person(review.getRequester(), review.getRequesterName())
                        + ", approved by " + person(review.getApprover(), review.getApproverName());
    }

    /** Writes the field {@code review} into the current JSON object, unless the review is empty. */
    static Json review(Json json, ConfigReview review) {
        return review.equals(ConfigReview.getDefaultInstance())
                ? json
                : json.object("review")
                        .field("request_id", review.getRequestId())
                        .field("requester", review.getRequester())
                        .field("approver", review.getApprover())
                        .field("override_reason", review.getOverrideReason())
                        .endObject();
    }
}
