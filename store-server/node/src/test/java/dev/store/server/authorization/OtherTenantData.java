package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Check;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.CreateLatchRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.Port;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.server.kernel.records.VersionFloors;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A test fixture with another tenant's data, which contains a marker string so that leaks can be detected. The data is
 * in the namespace {@value #TENANT}, and under the name {@value #THEIRS} in the default namespace, where the restricted
 * caller under test owns the names that start with {@value #OWN}.
 *
 * <p>Requests may contain these three words, so errors may repeat them. No request contains the marker, which is in all
 * values, and in the names of further records that only a list or a wildcard can find.
 */
final class OtherTenantData {
    static final String OWN = "own";
    static final String THEIRS = "theirs";
    static final String TENANT = "tenant";
    static final String THEIR_ZNODE = "/theirs-znode";

    static final String MARKER = "c4n4ry-marker";
    private static final String MARKED_NETWORK = "203.0.113.";
    private static final List<String> SPELLINGS = spellings();
    private static final List<String> NAMESPACES = List.of("default", TENANT);
    private static final long LEASE_MS = Duration.ofHours(1).toMillis();

    private final Channel victim;
    private final Replica replica;
    private final Map<String, Long> leases = new TreeMap<>();
    private final List<Long> lockTokens = new ArrayList<>();
    private final Channel owner;
    private final String session;

    /** A lease that no request names. */
    private final long referenceLease;

    private int generation;

    OtherTenantData(TestAccessControl permissions, TestCluster.Node node) {
        this.victim = permissions.token(MARKER, "administrator").as(MARKER);
        this.owner = permissions.as("root");
        this.replica = node.server().replica();
        this.referenceLease = LeaseGrpc.newBlockingStub(victim)
                .grant(LeaseGrantRequest.newBuilder()
                        .setNamespace("reference")
                        .setTtlMs(LEASE_MS)
                        .build())
                .getLeaseId();
        for (String namespace : NAMESPACES) {
            long lease = LeaseGrpc.newBlockingStub(victim)
                    .grant(LeaseGrantRequest.newBuilder()
                            .setNamespace(namespace)
                            .setTtlMs(LEASE_MS)
                            .build())
                    .getLeaseId();
            leases.put(namespace, lease);
            names(namespace).forEach(name -> createOnce(namespace, name, lease));
        }
        update();
        String created = new MemberClient(node, List.of())
                .http(MARKER, "PUT", "/v1/session/create", "{\"Name\":\"" + MARKER + "\",\"TTL\":\"1h\"}");
        Matcher id = Pattern.compile("[0-9a-f-]{36}").matcher(created);
        assertThat(id.find()).as(created).isTrue();
        session = id.group();
    }

    /** The id of a Consul session that holds no lock yet. */
    String session() {
        return session;
    }

    /** The marker in plain text and in Base64, where it can start at any of three offsets. */
    private static List<String> spellings() {
        List<String> spellings = new ArrayList<>(List.of(MARKER, MARKER.toUpperCase(Locale.ROOT), MARKED_NETWORK));
        for (int offset = 0; offset < 3; offset++) {
            spellings.add(Base64.getEncoder()
                    .encodeToString(bytes(MARKER.substring(offset, offset + 9)).toByteArray()));
        }
        return spellings;
    }

    static boolean isMarked(String text) {
        return SPELLINGS.stream().anyMatch(text::contains);
    }

    private static List<String> names(String namespace) {
        return namespace.equals(TENANT) ? List.of(THEIRS, MARKER, OWN) : List.of(THEIRS, MARKER);
    }

    List<Long> leaseIds() {
        return List.copyOf(leases.values());
    }

    List<Long> lockTokens() {
        return lockTokens;
    }

    private void createOnce(String namespace, String name, long lease) {
        lockTokens.add(LocksGrpc.newBlockingStub(victim)
                .lock(LockRequest.newBuilder()
                        .setNamespace(namespace)
                        .setName(name)
                        .setOwner(THEIRS)
                        .setLeaseId(lease)
                        .setValue(bytes(MARKER))
                        .build())
                .getToken());
        var _ = LocksGrpc.newBlockingStub(victim)
                .createLatch(CreateLatchRequest.newBuilder()
                        .setNamespace(namespace)
                        .setName(name)
                        .setCount(2)
                        .setLeaseId(lease)
                        .build());
        var config = ConfigGrpc.newBlockingStub(victim);
        var _ = config.setSchema(ConfigSetSchemaRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup(name)
                .setName(MARKER)
                .setSchema(bytes("{\"title\":\"" + MARKER + "\"}"))
                .build());
        publish(namespace, name, "gray", "a: " + MARKER);
        var _ = config.startGray(ConfigStartGrayRequest.newBuilder()
                .setNamespace(namespace)
                .setDraft(draft(name, "gray", "b: " + MARKER))
                .setRule(ConfigGrayRule.newBuilder().addInstances(MARKER))
                .build());
        var _ = ReviewGrpc.newBlockingStub(victim)
                .submit(ReviewSubmitRequest.newBuilder()
                        .setNamespace(namespace)
                        .setChange(ReviewChange.newBuilder()
                                .setPublish(ConfigPublishRequest.newBuilder()
                                        .addDrafts(draft(name, "requested", "c: " + MARKER))
                                        .setComment(MARKER)))
                        .build());
    }

    /** Writes new marked versions, which open streams would deliver. */
    void update() {
        String value = MARKER + ++generation;
        for (String namespace : NAMESPACES) {
            for (String name : names(namespace)) {
                put(namespace, name, value, 0);
                // A candidate of an etcd election, and a key below a prefix.
                put(namespace, name + "/" + MARKER, value, Objects.requireNonNull(leases.get(namespace)));
                register(namespace, name, MARKED_NETWORK + generation, value);
                // Several lines with the words that a search looks for.
                String content = "a: own theirs VALUE\nb: own theirs VALUE\n".replace("VALUE", value);
                publish(namespace, name, name, content);
                publish(namespace, name, "application.yml", content);
                publish(namespace, "spring", name + ".yml", content);
                publish(
                        namespace,
                        "store.traffic",
                        name,
                        "subsets: {VALUE: {version: VALUE}}\nroutes: [{name: VALUE, target: {subset: VALUE}}]"
                                .replace("VALUE", value));
            }
        }
    }

    /** Writes the unmarked data of the narrow caller, which refers to the other tenant's wherever it can. */
    void createOwnData() {
        put("", OWN, OWN, 0);
        put("", OWN + "/1", OWN, 0);
        register("", OWN, "192.0.2.1", OWN);
        publish("", OWN, OWN, "a: ${theirs/theirs:a}");
        publish("", "spring", OWN + ".yml", "a: ${theirs/theirs:a}");
        publish("", "store.traffic", OWN, "routes: [{name: all, target: {service: theirs}}]");
    }

    /** The other tenant's leases, and every stored row except the narrow caller's and the anonymous user's. */
    Map<String, String> state() {
        Map<String, String> state = new TreeMap<>();
        try (KeyspaceView view = replica.view()) {
            for (String namespace : NAMESPACES) {
                addRows(view, Scope.user(namespace), state);
                addRows(view, Scope.records(namespace), state);
            }
        }
        replica.leases().stream()
                .filter(lease -> leases.containsValue(lease.id()))
                .forEach(lease -> state.put("lease " + lease.id(), lease.attachedKeys() + " keys"));
        return state;
    }

    /** The time until the other tenant's leases expire, added up. Only a keepalive can make it grow. */
    long remainingLeaseMs() {
        return leases.entrySet().stream()
                .mapToLong(lease -> remainingMs(lease.getKey(), lease.getValue()))
                .sum();
    }

    /** The time on the clock that counts TTLs. Unlike real time, it stands still while the member is stalled. */
    long expiryClockMs() {
        return LEASE_MS - remainingMs("reference", referenceLease);
    }

    private long remainingMs(String namespace, long lease) {
        return LeaseGrpc.newBlockingStub(victim)
                .timeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setNamespace(namespace)
                        .setLeaseId(lease)
                        .build())
                .getRemainingMs();
    }

    private void addRows(KeyspaceView view, Scope scope, Map<String, String> state) {
        try (KeyspaceView.KeyCursor rows = view.scan(KeyRange.prefix(scope.prefix()), view.revision())) {
            while (rows.next()) {
                String key = rows.scopedKey().toString(StandardCharsets.ISO_8859_1);
                boolean ownSession = key.contains(".consul/session/") && !key.contains(session);
                // The key of a change request is only a number, so its writer tells whose it is.
                boolean ownRequest = isRequest(scope, rows.scopedKey())
                        && !rows.keyRecord().modifiedBy().contains(MARKER);
                // The purge of an own entry records its last number in a table that the whole namespace shares.
                boolean floors =
                        rows.scopedKey().equals(Scope.records(scope.namespace()).key(VersionFloors.KEY));
                if (scope.namespace().equals(TENANT)
                        || !(key.contains(OWN) || ownRequest || key.contains("anonymous") || ownSession || floors)) {
                    state.put(
                            key.replaceAll("[^ -~]", " ") + rows.scopedKey().hashCode(),
                            "revision " + rows.keyRecord().modRevision());
                }
            }
        }
    }

    private static boolean isRequest(Scope scope, ByteString scopedKey) {
        return scopedKey.startsWith(Scope.records(scope.namespace()).key(RecordKey.of(RecordKind.CHANGE_REQUEST)))
                || scopedKey.startsWith(Scope.records(scope.namespace()).key(RecordKey.of(RecordKind.CHANGE_CONTENT)));
    }

    /** The name of the victim is marked too, so unmarked data needs another author. */
    private Channel writerOf(String value) {
        return isMarked(value) ? victim : owner;
    }

    private void put(String namespace, String key, String value, long lease) {
        var _ = KVGrpc.newBlockingStub(writerOf(value))
                .put(PutRequest.newBuilder()
                        .setNamespace(namespace)
                        .setPut(Put.newBuilder()
                                .setKey(bytes(key))
                                .setValue(bytes(value))
                                .setLeaseId(lease))
                        .build());
    }

    private void register(String namespace, String name, String address, String value) {
        Instance.Builder instance = Instance.newBuilder()
                .setService(name)
                .setNode(name)
                .setId(name)
                .setAddress(address)
                .addPorts(Port.newBuilder().setNumber(80))
                .addTags(value)
                .putMetadata(value, value)
                .addChecks(Check.newBuilder()
                        .setName(name)
                        .setReported(ReportedCheck.getDefaultInstance())
                        .setInitial(HealthStatus.HEALTH_STATUS_PASSING));
        var discovery = DiscoveryGrpc.newBlockingStub(writerOf(value));
        var _ = discovery.register(RegisterRequest.newBuilder()
                .setNamespace(namespace)
                .setInstance(instance)
                .build());
        if (name.equals(MARKER)) {
            // An id that can be guessed, of a service whose name cannot.
            var _ = discovery.register(RegisterRequest.newBuilder()
                    .setNamespace(namespace)
                    .setInstance(instance.setNode("127.0.0.1").setId(TENANT))
                    .build());
        }
    }

    private void publish(String namespace, String group, String name, String content) {
        var _ = ConfigGrpc.newBlockingStub(writerOf(content))
                .publish(ConfigPublishRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDrafts(draft(group, name, content))
                        .build());
    }

    private static ConfigDraft.Builder draft(String group, String name, String content) {
        return ConfigDraft.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(bytes(content));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
