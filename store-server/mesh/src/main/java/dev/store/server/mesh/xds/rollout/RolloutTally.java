package dev.store.server.mesh.xds.rollout;

import dev.store.api.Limits;
import dev.store.api.v1.XdsRolloutClient;
import dev.store.api.v1.XdsRolloutClient.State;
import dev.store.api.v1.XdsRolloutResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Adds up the rollout status of clients, or of members, into one response of limited size. */
final class RolloutTally {
    private final XdsRolloutResponse.Builder counts = XdsRolloutResponse.newBuilder();
    private final List<XdsRolloutClient> listed = new ArrayList<>();
    private final Set<String> superseded = new TreeSet<>();

    void add(XdsRolloutClient client) {
        switch (client.getState()) {
            case STATE_ACCEPTED -> counts.setAccepted(counts.getAccepted() + 1);
            case STATE_REJECTED -> counts.setRejected(counts.getRejected() + 1);
            default -> counts.setPending(counts.getPending() + 1);
        }
        if (client.getState() != State.STATE_ACCEPTED || client.getNotesCount() > 0) {
            listed.add(client);
        }
    }

    void add(XdsRolloutResponse member) {
        counts.setAccepted(counts.getAccepted() + member.getAccepted())
                .setRejected(counts.getRejected() + member.getRejected())
                .setPending(counts.getPending() + member.getPending());
        listed.addAll(member.getClientsList());
        superseded.addAll(member.getSupersededList());
    }

    void silent(String member) {
        counts.addSilentMembers(member);
    }

    void superseded(String name) {
        superseded.add(name);
    }

    XdsRolloutResponse.Builder response() {
        return counts.clone()
                .addAllSuperseded(superseded)
                .addAllClients(listed.stream()
                        .sorted(Comparator.comparing(XdsRolloutClient::getState)
                                .thenComparing(XdsRolloutClient::getNode))
                        .limit(Limits.XDS_ROLLOUT_CLIENTS)
                        .toList());
    }
}
