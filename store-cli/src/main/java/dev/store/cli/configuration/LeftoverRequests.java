package dev.store.cli.configuration;

import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the open change requests that a source no longer asks for, as after a revert in git. They can still be approved. */
final class LeftoverRequests {
    private LeftoverRequests() {}

    static List<String> warnings(PlanClient client, ChangePlan plan) {
        PlanSource source = new PlanSource(client.source(), client.options().getPrune());
        Set<String> groups = source.groupsToRead();
        Set<String> changed =
                plan.changes().map(item -> PlanSource.name(item.getKey())).collect(Collectors.toSet());
        List<String> warnings = new ArrayList<>();
        for (ChangeRequest request : open(client.target())) {
            List<String> names = request.getTargetsList().stream()
                    .filter(target -> groups.isEmpty() || groups.contains(target.getGroup()))
                    .map(target -> target.getGroup() + "/" + target.getName())
                    .filter(source::covers)
                    .toList();
            if (request.getState() == ChangeRequest.State.STATE_OPEN
                    && !names.isEmpty()
                    && names.stream().noneMatch(changed::contains)) {
                warnings.add(
                        "request " + request.getId() + " (" + RequestText.change(request)
                                + ") is still open, but the source does not ask for it; to close it, use `store config approval reject`");
            }
        }
        return warnings;
    }

    private static List<ChangeRequest> open(ConfigNamespace target) {
        List<ChangeRequest> all = new ArrayList<>();
        ReviewListRequest.Builder request = ReviewListRequest.newBuilder().setNamespace(target.name());
        try {
            while (true) {
                List<ChangeRequest> page = target.client()
                        .unary(ReviewGrpc.getListMethod(), request.build())
                        .getRequestsList();
                if (page.isEmpty()) {
                    return all;
                }
                all.addAll(page);
                request.setBeforeId(page.get(page.size() - 1).getId());
            }
        } catch (StoreException e) {
            // A hint must not fail a plan.
            return all;
        }
    }
}
