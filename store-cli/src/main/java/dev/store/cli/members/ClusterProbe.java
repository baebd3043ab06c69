package dev.store.cli.members;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.DiagnoseRequest;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Endpoint;
import dev.store.cli.error.ExitCode;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The responses of all members to {@code store doctor}. Each is asked directly, so no leader is needed.
 *
 * @param members the membership as one member sees it; empty if none could list it
 */
record ClusterProbe(List<Member> members, List<MemberProbe> probes) {
    /** Asks the configured endpoints first, because this machine may not reach the advertised ones. Throws if none responds. */
    static ClusterProbe query(
            List<Endpoint> endpoints, Function<Endpoint, BlockingClient> connect, DiagnoseRequest request) {
        Map<Endpoint, MemberProbe> asked = new LinkedHashMap<>();
        Function<Endpoint, MemberProbe> ask = endpoint -> {
            try (BlockingClient client = connect.apply(endpoint)) {
                return MemberProbe.query(endpoint.toString(), client, request);
            }
        };
        endpoints.forEach(endpoint -> asked.computeIfAbsent(endpoint, ask));
        requireOneCluster(asked.values());
        // A member without a leader may have an outdated membership.
        List<Member> members = asked.entrySet().stream()
                .filter(entry -> entry.getValue().responded())
                .sorted(Comparator.comparing(
                        entry -> entry.getValue().status().getLeader().isEmpty()))
                .map(entry -> listMembers(connect.apply(entry.getKey())))
                .filter(list -> !list.isEmpty())
                .findFirst()
                .orElse(List.of());
        for (Member member : members) {
            if (asked.values().stream().noneMatch(probe -> probe.name().equals(member.getName()))) {
                Endpoint endpoint = Endpoint.parse(member.getClientEndpoint());
                MemberProbe probe = asked.computeIfAbsent(endpoint, ask);
                asked.put(endpoint, probe.responded() ? probe : probe.named(member.getName()));
            }
        }
        Map<String, MemberProbe> byName = new TreeMap<>();
        asked.values().forEach(probe -> byName.putIfAbsent(probe.name(), probe));
        StoreException other = new StoreException(ErrorCode.UNREACHABLE, "another node responds at its address");
        members.forEach(member -> byName.computeIfAbsent(
                member.getName(),
                name -> new MemberProbe(
                        name,
                        StatusResponse.getDefaultInstance(),
                        DiagnoseResponse.getDefaultInstance(),
                        other,
                        0,
                        0)));
        return new ClusterProbe(members, List.copyOf(byName.values()));
    }

    private static void requireOneCluster(Collection<MemberProbe> probes) {
        long clusters = probes.stream()
                .filter(MemberProbe::responded)
                .map(probe -> probe.status().getGroupId())
                .distinct()
                .count();
        if (clusters == 0) {
            // A denial says more than a member that is down.
            throw probes.stream()
                    .flatMap(probe -> Stream.ofNullable(probe.error()))
                    .max(Comparator.comparing(error -> ExitCode.of(error.code()) == ExitCode.DENIED))
                    .orElseThrow();
        }
        if (clusters > 1) {
            throw new IllegalArgumentException("endpoints: members of " + clusters
                    + " clusters (expected: one; see group_id in `store status -o json`)");
        }
    }

    private static List<Member> listMembers(BlockingClient client) {
        try (client) {
            return client.unary(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance())
                    .getMembersList();
        } catch (StoreException e) {
            return List.of();
        }
    }

    /** Leaves out the endpoints that neither respond nor belong to a member, if the members are known. */
    ClusterProbe withoutUnusedEndpoints() {
        List<String> names = members.stream().map(Member::getName).toList();
        return new ClusterProbe(
                members,
                probes.stream()
                        .filter(probe -> names.isEmpty() || probe.responded() || names.contains(probe.name()))
                        .toList());
    }

    boolean hasLeader() {
        return probes.stream().anyMatch(probe -> !probe.status().getLeader().isEmpty());
    }
}
