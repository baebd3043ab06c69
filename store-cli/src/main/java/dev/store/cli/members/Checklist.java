package dev.store.cli.members;

import static dev.store.cli.members.DoctorCheck.ACCESS;
import static dev.store.cli.members.DoctorCheck.BACKUPS;
import static dev.store.cli.members.DoctorCheck.CERTIFICATES;
import static dev.store.cli.members.DoctorCheck.CLOCKS;
import static dev.store.cli.members.DoctorCheck.DISK;
import static dev.store.cli.members.DoctorCheck.FAILURE_TOLERANCE;
import static dev.store.cli.members.DoctorCheck.HEALTH;
import static dev.store.cli.members.DoctorCheck.MEMORY;
import static dev.store.cli.members.DoctorCheck.SETTINGS;
import static dev.store.cli.members.DoctorCheck.STORED_DATA;
import static dev.store.cli.members.DoctorCheck.UPGRADE;

import dev.store.api.v1.AccessMode;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.cli.call.Endpoint;
import dev.store.cli.members.DoctorReport.Result;
import dev.store.cli.print.Text;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the members' responses with the production checklist, docs/operations/checklist.md. */
final class Checklist {
    /** The first bucket boundary above the 10 ms that etcd recommends for the 99th percentile. */
    private static final int SYNC_LIMIT_MILLIS = 16;

    private static final int MIN_SYNCS = 100;
    private static final long SKEW_LIMIT_MILLIS = 1_000;
    private static final long NON_HEAP_BYTES = 768L << 20;

    /** The settings that may differ between members. */
    private static final Pattern OWN = Pattern.compile(
            "node\\.(name|data)|cluster\\.(members|join|founding.*)|http\\.allowed-hosts|access\\.root-password-file");

    /** Addresses and files, for which it only matters whether they are set. */
    private static final Pattern LOCAL = Pattern.compile(
            ".*(listen|advertise|file)|tls\\.(certificate|authorities|revocations|proxy-certificates)|access\\.providers|cluster\\.link-credentials");

    private final ClusterProbe cluster;
    private final DoctorReport report;

    Checklist(ClusterProbe cluster, DoctorReport report) {
        this.cluster = cluster;
        this.report = report;
    }

    void run() {
        health();
        failureTolerance();
        withDetails(DISK).forEach(this::disk);
        clocks();
        security();
        new BackupChecks(cluster, report).run(withSettings(BACKUPS));
        memory();
        settings();
        upgrade();
        storedData();
        ReferenceChecks.run(cluster, report);
    }

    /** Returns the members that have sent what a check needs, and reports the others as not checked. */
    private List<MemberProbe> having(DoctorCheck check, Predicate<MemberProbe> sent) {
        if (cluster.members().isEmpty()) {
            report.unchecked(check, "the list of members is unavailable", "See why `store member list` fails.");
        }
        cluster.probes().stream().filter(sent.negate()).forEach(probe -> probe.reportUnchecked(report, check));
        return cluster.probes().stream().filter(sent).toList();
    }

    private List<MemberProbe> withDetails(DoctorCheck check) {
        return having(check, probe -> probe.error() == null);
    }

    private List<MemberProbe> withSettings(DoctorCheck check) {
        return having(check, probe -> probe.details().getSettingsCount() > 0);
    }

    private void health() {
        if (!cluster.hasLeader()) {
            report.add(
                    HEALTH,
                    Result.CRITICAL,
                    "the cluster has no leader",
                    "Start a majority of the voters. If they are lost, recover as in docs/operations/backup.md.");
        }
        for (MemberProbe probe : having(HEALTH, any -> true)) {
            if (!probe.responded()) {
                report.warn(
                        HEALTH,
                        probe.errorText(),
                        "Start the member, or check that this machine can reach it.",
                        probe.name());
            }
            for (String note : StatusCommand.notes(probe.status())) {
                DoctorCheck check = DoctorCheck.ofNote(note);
                report.warn(check, note, check.advice(note), probe.name());
            }
        }
    }

    private void failureTolerance() {
        List<Member> voters = cluster.members().stream()
                .filter(member -> member.getRole() != MemberRole.MEMBER_ROLE_LEARNER || member.getBeingReplaced())
                .toList();
        if (!voters.isEmpty()) {
            voters(voters);
        }
        for (MemberProbe probe : withSettings(FAILURE_TOLERANCE)) {
            if (probe.setting("cluster.founding").equals("majority")
                    && !probe.setting("cluster.members").isEmpty()) {
                report.warn(
                        FAILURE_TOLERANCE,
                        "members that lose their disks could found a second cluster",
                        "Set cluster.founding: never.",
                        probe.name());
            }
        }
    }

    private void voters(List<Member> voters) {
        long running = voters.stream()
                .filter(member -> member.getReachable() && !member.getBeingReplaced())
                .count();
        int quorum = voters.size() / 2 + 1;
        if (running < voters.size()) {
            report.add(
                    FAILURE_TOLERANCE,
                    running > quorum ? Result.WARNING : Result.CRITICAL,
                    "available voters: " + running + " of " + voters.size() + ", and a quorum needs " + quorum,
                    "Start or replace the missing voters before you stop another.");
        }
        if (voters.size() < 3 || voters.size() % 2 == 0) {
            report.warn(
                    FAILURE_TOLERANCE,
                    "a cluster of " + Text.count(voters.size(), "voter", "voters") + " tolerates "
                            + Text.count(voters.size() - quorum, "failure", "failures"),
                    "Run three or five voters; see `store member add --help`.");
        }
        group(voters, member -> Endpoint.parse(member.getRaftEndpoint()).host(), Member::getName)
                .forEach((host, names) -> {
                    if (names.size() > 1) {
                        report.warn(
                                FAILURE_TOLERANCE,
                                "these voters share the host " + host,
                                "Run each voter on its own machine.",
                                names.toArray(String[]::new));
                    }
                });
    }

    private void disk(MemberProbe probe) {
        List<Long> counts = probe.details().getSyncCountsList();
        long all = counts.stream().mapToLong(Long::longValue).sum();
        long slow = counts.stream()
                .skip(Integer.numberOfTrailingZeros(SYNC_LIMIT_MILLIS) + 1L)
                .mapToLong(Long::longValue)
                .sum();
        if (all < MIN_SYNCS) {
            report.unchecked(
                    DISK,
                    "too few writes since the start to measure the latency",
                    "Run this again after " + MIN_SYNCS + " writes.",
                    probe.name());
        } else if (slow * 100 > all) {
            report.warn(
                    DISK,
                    slow + " of " + all + " syncs since the start took more than " + SYNC_LIMIT_MILLIS
                            + " ms (expected: at most 1 %)",
                    "Move the data directory to a local SSD that nothing else uses.",
                    probe.name());
        }
    }

    /** A member reads its clock between the request and the response, so only a time outside that interval proves a skew. */
    private void clocks() {
        for (MemberProbe probe : withDetails(CLOCKS)) {
            long ahead = probe.details().getNowMs() - probe.receivedMs();
            long skew = Math.max(ahead, probe.sentMs() - probe.details().getNowMs());
            if (skew > SKEW_LIMIT_MILLIS) {
                report.warn(
                        CLOCKS,
                        "the clock is " + Text.duration(skew) + (ahead > 0 ? " ahead of" : " behind")
                                + " this machine's",
                        CLOCKS.advice(),
                        probe.name());
            } else if (probe.receivedMs() - probe.sentMs() > 2 * SKEW_LIMIT_MILLIS) {
                report.unchecked(CLOCKS, "the response took too long", "Run this again.", probe.name());
            }
        }
    }

    private void security() {
        for (MemberProbe probe : having(CERTIFICATES, MemberProbe::responded)) {
            if (!probe.status().getTls().getMode().equals("require")) {
                report.warn(
                        CERTIFICATES,
                        "connections without TLS are accepted",
                        "Raise tls.mode step by step to require, as in docs/operations/tls.md.",
                        probe.name());
            }
        }
        cluster.probes().forEach(this::proxyRevocations);
        if (withDetails(ACCESS).stream()
                .anyMatch(probe -> probe.details().getAccessMode() != AccessMode.ACCESS_MODE_ENFORCE)) {
            report.warn(
                    ACCESS,
                    "access control is not enforced",
                    "Create users and roles, and run `store access mode enforce`.");
        }
    }

    private void proxyRevocations(MemberProbe probe) {
        if (probe.setting("tls.revocations").isEmpty()
                || probe.setting("tls.proxy-certificates").isEmpty()) {
            return;
        }
        if (probe.setting("tls.proxy-revocations").equalsIgnoreCase("soft-fail")) {
            report.warn(
                    CERTIFICATES,
                    "proxies would accept revoked certificates if one revocation list expired",
                    "Remove tls.proxy-revocations: soft-fail, and renew the lists in time.",
                    probe.name());
        }
        String instanceCa = probe.setting("tls.instance-ca");
        String message =
                "proxies do not apply tls.revocations to https instances, because tls.instance-ca is " + instanceCa;
        if (instanceCa.startsWith("/")) {
            report.warn(
                    CERTIFICATES,
                    message,
                    "Set tls.instance-ca: store, and issue the instances' certificates from a CA in tls.proxy-certificates.",
                    probe.name());
        } else if (instanceCa.equals("system")) {
            // An operator has no lists of public CAs, and so could never resolve a finding.
            report.checked(CERTIFICATES, probe.name() + ": " + message);
        }
    }

    private void memory() {
        List<MemberProbe> probes = withDetails(MEMORY);
        long largest = probes.stream()
                .filter(MemberProbe::isVoter)
                .mapToLong(probe -> probe.details().getMaxHeapBytes())
                .max()
                .orElse(0);
        for (MemberProbe probe : probes) {
            long heap = probe.details().getMaxHeapBytes();
            long needed = heap + heap / 4 + NON_HEAP_BYTES;
            long machine = probe.details().getMachineMemoryBytes();
            // Collectors report slightly different sizes for the same -Xmx.
            if (heap < largest * 0.9) {
                report.warn(
                        MEMORY,
                        "the heap is " + Text.bytes(heap) + ", but a voter has " + Text.bytes(largest),
                        "Give all members the same heap, because each holds all data that the leader accepts.",
                        probe.name());
            }
            if (machine == 0) {
                report.unchecked(
                        MEMORY,
                        "the machine's memory is unknown",
                        "Check that it is at least " + Text.bytes(needed) + ".",
                        probe.name());
            } else if (machine < needed) {
                report.warn(
                        MEMORY,
                        "the machine or container has " + Text.bytes(machine) + " for a heap of " + Text.bytes(heap),
                        "Give it at least " + Text.bytes(needed) + ", or lower the heap.",
                        probe.name());
            }
        }
    }

    private void settings() {
        List<MemberProbe> probes = withSettings(SETTINGS);
        probes.stream()
                .flatMap(probe -> probe.details().getSettingsMap().keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !OWN.matcher(name).matches())
                .forEach(name -> {
                    List<MemberProbe> affected = probes.stream()
                            .filter(probe -> probe.details().containsSettings(name))
                            .filter(probe -> probe.isVoter() || !name.startsWith("backup."))
                            .toList();
                    requireEqual(
                            SETTINGS,
                            name,
                            affected,
                            probe -> comparable(name, probe.setting(name)),
                            "Use the same value on all members, and restart them one at a time.");
                });
    }

    private static String comparable(String name, String value) {
        if (value.isEmpty()) {
            return "(empty)";
        }
        return LOCAL.matcher(name).matches() ? "(set)" : value;
    }

    private void upgrade() {
        List<MemberProbe> probes = having(UPGRADE, MemberProbe::responded);
        boolean held = probes.stream()
                .anyMatch(probe -> probe.status().getFeatureLevel().getHold() > 0);
        requireEqual(
                UPGRADE,
                "the version",
                probes,
                probe -> (probe.status().getVersion() + " " + probe.status().getCommit()).strip(),
                held
                        ? "Finish the upgrade, or roll it back."
                        : "Finish the upgrade. To be able to roll back afterwards, set cluster.max-feature-level first.");
    }

    /** All members have the same data, so one complete check is enough. */
    private void storedData() {
        if (!cluster.hasLeader()) {
            report.unchecked(STORED_DATA, "the cluster has no leader", "Run this again when a leader responds.");
        } else if (cluster.probes().stream().noneMatch(probe -> probe.details().getStoredDataChecked())) {
            for (MemberProbe probe : withDetails(STORED_DATA)) {
                report.unchecked(
                        STORED_DATA,
                        "you may not read all policies and gateways, or the member is not ready",
                        "Run this again with `read` on the configuration of all namespaces.",
                        probe.name());
            }
        }
    }

    private void requireEqual(
            DoctorCheck check,
            String subject,
            List<MemberProbe> probes,
            Function<MemberProbe, String> value,
            String advice) {
        Map<String, List<String>> groups = group(probes, value, MemberProbe::name);
        if (groups.size() > 1) {
            StringJoiner message = new StringJoiner("; ", subject + " differs: ", "");
            groups.forEach((text, names) -> message.add(text + " on " + String.join(", ", names)));
            report.warn(check, message.toString(), advice);
        }
    }

    private static <T> Map<String, List<String>> group(
            List<T> members, Function<T, String> key, Function<T, String> name) {
        return members.stream()
                .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.mapping(name, Collectors.toList())));
    }
}
