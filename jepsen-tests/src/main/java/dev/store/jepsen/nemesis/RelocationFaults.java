package dev.store.jepsen.nemesis;

import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.harness.Await;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Faults that move data directories and change the addresses of members. */
final class RelocationFaults {
    private static final Duration CALL = Duration.ofSeconds(5);

    private RelocationFaults() {}

    static String directory(FaultContext context) {
        Node victim = context.anyNode();
        Path before = victim.data();
        victim.kill();
        victim.moveData("data-" + context.random().nextInt(1_000_000));
        victim.start();
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        if (Files.exists(before)) {
            throw new IneffectiveFaultException(before + " still exists after the move: the fault had no effect");
        }
        return victim.name() + " serves from " + victim.data().getFileName() + ", and " + before.getFileName()
                + " no longer exists";
    }

    static String oneAddress(FaultContext context) {
        return readdress(context, List.of(context.anyNode()));
    }

    static String allAddresses(FaultContext context) {
        return readdress(context, context.cluster().live());
    }

    /**
     * Clients discover addresses from the member list, so the list must show the new addresses and none of the old
     * ones.
     */
    private static String readdress(FaultContext context, List<Node> victims) {
        Set<String> before = endpoints(victims);
        victims.forEach(Node::kill);
        context.cluster().readdress(victims);
        victims.forEach(Node::start);
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        Set<String> now = endpoints(victims);
        if (now.stream().anyMatch(before::contains)) {
            throw new IneffectiveFaultException(
                    "addresses " + now + " overlap the previous addresses " + before + ": the fault had no effect");
        }
        Await.until(FaultContext.RECOVERY_TIMEOUT, "members at " + now + " instead of " + before, () -> {
            Set<String> listed = listed(context);
            return listed.containsAll(now) && before.stream().noneMatch(listed::contains);
        });
        return ProcessFaults.names(victims) + " moved from " + before + " to " + now;
    }

    private static Set<String> endpoints(List<Node> nodes) {
        return nodes.stream().map(node -> node.setting("client.advertise")).collect(Collectors.toSet());
    }

    private static Set<String> listed(FaultContext context) {
        return context
                .cluster()
                .awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                .client()
                .cluster(CALL)
                .members(MembersRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .map(Member::getClientEndpoint)
                .collect(Collectors.toSet());
    }
}
