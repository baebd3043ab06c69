package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.AuthPair.ANONYMOUS;
import static dev.store.compat.differential.etcd.AuthPair.base64;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the auth, cluster and maintenance services, and permissions on keys, leases and watches. */
@Timeout(1_800)
class EtcdAuthIT {
    private static final String ROOT = "root";
    private static final String KEY = "{'key':'%s'}";

    @TempDir
    static Path directory;

    private static RealEtcd etcd;
    private static Cluster cluster;
    private static EtcdConnection store;
    private static AuthPair both;

    private final Comparison comparison = Comparison.of("etcd");

    @BeforeAll
    static void start() {
        etcd = RealEtcd.start(directory, "--bcrypt-cost=4", "--auth-token-ttl=3600");
        cluster = Cluster.start(1, Map.of());
        store = new EtcdConnection(cluster.nodes().get(0).clientEndpoint());
        both = new AuthPair(etcd.connection(), store);
        try (Comparison setUp = Comparison.of("etcd")) {
            both.same(
                    setUp,
                    "hash before any compaction",
                    side -> without(side.call(ANONYMOUS, "maintenance/hashkv", "{}"), "hash", "hash_revision"));
            both.same(setUp, "login while disabled", side -> side.logIn(ROOT, "pw"));
            for (String step : List.of(
                    "enable {}",
                    "user/add {'name':'root','password':'pw'}",
                    "enable {}",
                    "role/get {'role':'root'}",
                    "role/delete {'role':'root'}",
                    "user/grant {'user':'root','role':'root'}",
                    "role/list {}",
                    "role/add {'name':'root'}",
                    "role/add {'name':'root'}",
                    "role/grant {'name':'root','perm':{'key':'YQ=='}}",
                    "role/get {'role':'root'}",
                    "role/list {}",
                    "role/delete {'role':'root'}",
                    "user/get {'name':'root'}",
                    "user/grant {'user':'root','role':'root'}",
                    "enable {}")) {
                String[] parts = step.split(" ", 2);
                both.same(setUp, ANONYMOUS, "auth/" + parts[0], parts[1]);
            }
        }
    }

    @AfterAll
    static void stop() {
        store.close();
        cluster.close();
        etcd.close();
    }

    @BeforeEach
    void logInAsRoot() {
        logIn(ROOT, "pw");
    }

    @AfterEach
    void check() {
        comparison.close();
    }

    @Test
    void randomChangesOfUsersAndRolesHaveTheSameEffect() {
        Random random = new Random(FuzzSettings.seed());
        Map<String, String> passwords = new HashMap<>();
        for (int step = 0; step < FuzzSettings.count(250, 6_000); step++) {
            String user = "u" + random.nextInt(3);
            String role = "r" + random.nextInt(3);
            String keys = pick(
                    random,
                    range("a", ""),
                    range("b", "d"),
                    range("c", "e"),
                    range("e", ""),
                    range("f", "\0"),
                    range("z", "y"));
            int choice = random.nextInt(100);
            if (choice < 8) {
                changeUser(random, user, passwords);
            } else if (choice < 20) {
                // Store delays a user after failed logins, so each name that does not exist is tried only once.
                logIn(passwords.containsKey(user) ? user : "nobody" + step, passwords.getOrDefault(user, "pw"));
            } else if (choice < 65) {
                administer(random, user, role, keys);
            } else {
                String caller = random.nextInt(10) == 0 ? ANONYMOUS : user;
                String path = pick(random, "kv/range", "kv/deleterange", "kv/put");
                String body = path.equals("kv/put")
                        ? KEY.formatted(base64(pick(random, "a", "c", "d", "e", "g")))
                        : "{" + keys + "}";
                if (!keys.equals(range("z", "y"))) {
                    both.same(
                            comparison,
                            caller + ": " + path + " " + body,
                            side -> side.call(caller, path, body).get("message") + "");
                }
            }
        }
    }

    private void changeUser(Random random, String user, Map<String, String> passwords) {
        String password = "pw" + random.nextInt(2);
        String body = "{'name':'%s','password':'%s'}".formatted(user, password);
        switch (random.nextInt(6)) {
            case 0 -> {
                same(ROOT, "auth/user/delete", "{'name':'%s'}".formatted(user));
                passwords.remove(user);
            }
            case 1 -> {
                same(ROOT, "auth/user/changepw", body);
                passwords.replace(user, password);
            }
            default -> {
                same(ROOT, "auth/user/add", body);
                passwords.putIfAbsent(user, password);
            }
        }
    }

    private void administer(Random random, String user, String role, String keys) {
        String caller = random.nextInt(6) == 0 ? pick(random, "u0", user, ANONYMOUS) : ROOT;
        String grant = "role/grant {'name':'%s','perm':{'permType':'%s',%s}}"
                .formatted(role, pick(random, "READ", "WRITE", "READWRITE"), keys);
        String[] step = pick(
                        random,
                        grant,
                        grant,
                        grant,
                        "role/revoke {'role':'%s',%s}".formatted(role, keys),
                        "role/%s".formatted(random.nextInt(4) == 0 ? "delete {'role':'" : "add {'name':'") + role
                                + "'}",
                        "role/get {'role':'%s'}".formatted(role),
                        "user/grant {'user':'%s','role':'%s'}".formatted(user, role),
                        "user/grant {'user':'%s','role':'%s'}".formatted(user, role),
                        "user/revoke {'name':'%s','role':'%s'}".formatted(user, role),
                        "user/get {'name':'%s'}".formatted(user),
                        pick(random, "user/list {}", "role/list {}"))
                .split(" ", 2);
        same(caller, "auth/" + step[0], step[1]);
    }

    @Test
    void aWatchOutlivesAFleetOfLogins() {
        addUser("fleet");
        List<Queue<String>> watches = List.of(watch(both.real, "fleet", "fleet"), watch(both.store, "fleet", "fleet"));
        sameNext("created", watches);

        for (int i = 0; i < FuzzSettings.count(150, 5_000); i++) {
            logIn("fleet", "pw");
        }
        same("fleet", "kv/put", KEY.formatted(base64("fleet")));
        sameNext("event after the logins", watches);

        same(ROOT, "auth/user/changepw", "{'name':'fleet','password':'other'}");
        same(ROOT, "kv/put", KEY.formatted(base64("fleet")));
        comparison.differs("etcd-watch-revoked", "new password", next(watches.get(0)), next(watches.get(1)));
        both.differs(comparison, "etcd-watch-unauthenticated", side -> next(watch(side, "fleet", "fleet")));
    }

    @Test
    void leasesAreVisibleToUsersWhoMayReadTheirKeys() {
        addUser("lessee");
        same("lessee", "lease/grant", "{'ID':7,'TTL':600}");
        same("lessee", "kv/put", "{'key':'%s','lease':7}".formatted(base64("lessee")));
        for (int round = 0; round < 2; round++) {
            for (String user : List.of("lessee", ANONYMOUS)) {
                same(user, "lease/leases", "{}");
                for (String body : List.of("{'ID':7}", "{'ID':7,'keys':true}")) {
                    both.same(
                            comparison,
                            user + ": time to live " + body,
                            side -> without(side.call(user, "lease/timetolive", body), "TTL"));
                }
            }
            same(ROOT, "kv/put", "{'key':'%s','lease':7}".formatted(base64("hidden")));
        }
        same("lessee", "lease/revoke", "{'ID':7}");
        same(ROOT, "lease/revoke", "{'ID':7}");

        same(ROOT, "lease/grant", "{'ID':8,'TTL':600}");
        both.differs(comparison, "etcd-lease-owner", "lessee", "lease/revoke", "{'ID':8}");
        both.store.call(ROOT, "lease/revoke", "{'ID':8}");
    }

    @Test
    void maintenanceCallsNeedTheSamePermissions() {
        addUser("plain");
        for (String user : List.of("plain", ANONYMOUS, "never-logged-in")) {
            for (String path : List.of("defragment", "hashkv", "downgrade", "transfer-leadership", "alarm")) {
                same(user, "maintenance/" + path, "{}");
            }
            same(user, "maintenance/alarm", "{'action':'DEACTIVATE','alarm':'NOSPACE'}");
            same(user, "cluster/member/remove", "{'ID':1}");
            both.same(
                    comparison,
                    user + ": status",
                    side -> side.call(user, "maintenance/status", "{}").keySet());
            both.same(
                    comparison,
                    user + ": members",
                    side -> side.call(user, "cluster/member/list", "{'linearizable':true}")
                            .keySet());
            both.same(
                    comparison,
                    user + ": auth status",
                    side -> without(side.call(user, "auth/status", "{}"), "authRevision"));
        }
    }

    @Test
    void statusHashesAndDowngradesHaveTheSameResponses() {
        both.same(
                comparison,
                "status",
                side -> without(
                        side.call(ROOT, "maintenance/status", "{}"),
                        "dbSize",
                        "dbSizeInUse",
                        "dbSizeQuota",
                        "leader",
                        "raftIndex",
                        "raftTerm",
                        "raftAppliedIndex"));
        both.same(comparison, "hashes around the compaction revision", side -> {
            // The compaction of the changes of users and roles consumes a revision: see etcd-auth-revisions.
            long revision = revision(side.raw(ROOT, "kv/put", KEY.formatted(base64("hashed"))));
            side.call(ROOT, "kv/compaction", "{'revision':%d}".formatted(revision));
            for (int i = 0; i < 2; i++) {
                revision = revision(side.raw(ROOT, "kv/put", KEY.formatted(base64("hashed"))));
            }
            side.call(ROOT, "kv/compaction", "{'revision':%d,'physical':true}".formatted(revision));
            List<Object> results = new ArrayList<>();
            for (long asked : List.of(0L, revision - 1, revision, revision + 1)) {
                JsonObject response = side.call(ROOT, "maintenance/hashkv", "{'revision':%d}".formatted(asked));
                if (response.has("hash")) {
                    results.add(response.get("hash_revision").getAsLong() - revision);
                    // For the compaction revision, etcd has a cached hash that names the compaction before it.
                    results.add(asked == 0 ? response.get("compact_revision").getAsLong() - revision : "");
                } else {
                    results.add(response);
                }
            }
            return results;
        });
        for (String version : List.of("", "x", "3", "3.5", "3.7", "3.8.0", "4.6")) {
            same(ROOT, "maintenance/downgrade", "{'version':'%s'}".formatted(version));
            same(ROOT, "maintenance/downgrade", "{'action':'ENABLE','version':'%s'}".formatted(version));
        }
        same(ROOT, "maintenance/downgrade", "{'action':'CANCEL'}");
        same(ROOT, "maintenance/defragment", "{}");
        same(ROOT, "maintenance/alarm", "{'action':'DEACTIVATE','alarm':'NOSPACE'}");
        same(ROOT, "maintenance/transfer-leadership", "{'targetID':1}");
        same(ROOT, "cluster/member/promote", "{'ID':1}");
        both.same(comparison, "members", side -> {
            JsonObject member = member(side);
            return List.of(
                    member.keySet(),
                    member.get("clientURLs")
                            .toString()
                            .replace(side.connection().endpoint(), "self"));
        });
    }

    @Test
    void theListedDifferencesOfMaintenanceExist() {
        both.differs(comparison, "etcd-downgrade", ROOT, "maintenance/downgrade", "{'version':'3.6'}");
        both.differs(
                comparison,
                "etcd-hash",
                side -> side.call(ROOT, "maintenance/hashkv", "{}").get("hash"));
        both.differs(
                comparison,
                "etcd-quota",
                side -> side.call(ROOT, "maintenance/status", "{}").get("dbSizeQuota"));
        both.differs(comparison, "etcd-alarms", side -> {
            String alarm = "{'action':'%s','alarm':'NOSPACE','memberID':1}";
            JsonObject raised = side.call(ROOT, "maintenance/alarm", alarm.formatted("ACTIVATE"));
            side.call(ROOT, "maintenance/alarm", alarm.formatted("DEACTIVATE"));
            return raised;
        });
        both.differs(comparison, "etcd-member-urls", side -> {
            String update = "{'ID':%s,'peerURLs':%s}";
            JsonObject member = member(side);
            String other = "['http://" + side.connection().endpoint() + "']";
            JsonObject moved = side.call(ROOT, "cluster/member/update", update.formatted(member.get("ID"), other));
            side.call(ROOT, "cluster/member/update", update.formatted(member.get("ID"), member.get("peerURLs")));
            return moved.has("members");
        });
    }

    @Test
    void theListedDifferencesOfUsersExist() {
        both.differs(comparison, "etcd-auth-names", ROOT, "auth/role/add", "{'name':'reader'}");
        both.real.call(ROOT, "auth/role/delete", "{'role':'reader'}");
        both.differs(comparison, "etcd-auth-revisions", side -> {
            long before = revision(side.raw(ROOT, "maintenance/status", "{}"));
            side.call(ROOT, "auth/user/add", "{'name':'roleless','password':'pw'}");
            return revision(side.raw(ROOT, "maintenance/status", "{}")) - before;
        });
        logIn("roleless", "pw");
        both.differs(
                comparison,
                "etcd-any-permission",
                side -> side.call("roleless", "maintenance/status", "{}").keySet());
        both.differs(comparison, "etcd-shared-tokens", side -> {
            String first = side.token("roleless");
            side.logIn("roleless", "pw");
            return first.equals(side.token("roleless"));
        });
        both.differs(
                comparison,
                "etcd-hashed-password",
                ROOT,
                "auth/user/changepw",
                "{'name':'roleless','hashedPassword':'eA=='}");
        same(ROOT, "auth/user/add", "{'name':'empty'}");
        both.differs(comparison, "etcd-empty-password", side -> side.logIn("empty", ""));
        both.differs(comparison, "etcd-login-delay", side -> {
            List<JsonObject> attempts = new ArrayList<>();
            while (attempts.size() < 10 && attempts.stream().distinct().count() < 2) {
                attempts.add(side.logIn("empty", "wrong" + attempts.size()));
            }
            return attempts;
        });
    }

    private void same(String user, String path, String body) {
        both.same(comparison, user, path, body);
    }

    private void logIn(String user, String password) {
        both.same(comparison, "login of " + user, side -> side.logIn(user, password));
    }

    /** Adds a user who may use the key of the user's name. */
    private void addUser(String name) {
        same(ROOT, "auth/user/add", "{'name':'%s','password':'pw'}".formatted(name));
        same(ROOT, "auth/role/add", "{'name':'%s'}".formatted(name));
        same(
                ROOT,
                "auth/role/grant",
                "{'name':'%s','perm':{'permType':'READWRITE',%s}}".formatted(name, range(name, "")));
        same(ROOT, "auth/user/grant", "{'user':'%s','role':'%s'}".formatted(name, name));
        logIn(name, "pw");
    }

    private void sameNext(String step, List<Queue<String>> watches) {
        comparison.same(step, next(watches.get(0)), next(watches.get(1)));
    }

    private static String next(Queue<String> watch) {
        return Await.value(Await.TIMEOUT, "a watch response", () -> Optional.ofNullable(watch.poll()));
    }

    /** Summaries of the responses and the end of a watch. */
    private static Queue<String> watch(AuthPair.Side side, String user, String key) {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), side.token(user));
        WatchGrpc.newStub(side.connection().channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .watch(new StreamObserver<WatchResponse>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        seen.add(response.getCreated() + " " + response.getEventsCount() + " "
                                + response.getCancelReason());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        seen.add(Status.fromThrowable(failure).getCode().name());
                    }

                    @Override
                    public void onCompleted() {
                        seen.add("completed");
                    }
                })
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build());
        return seen;
    }

    private static JsonObject member(AuthPair.Side side) {
        return side.call(ROOT, "cluster/member/list", "{}")
                .getAsJsonArray("members")
                .get(0)
                .getAsJsonObject();
    }

    private static long revision(JsonObject response) {
        return response.getAsJsonObject("header").get("revision").getAsLong();
    }

    private static JsonElement without(JsonObject response, String... localFields) {
        List.of(localFields).forEach(response::remove);
        return response;
    }

    private static String range(String key, String end) {
        return "'key':'%s','range_end':'%s'".formatted(base64(key), base64(end));
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
