package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.store.raft.FoundingPolicy;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.discovery.directory.ConsulSettings;
import dev.store.server.discovery.request.ChecksSettings;
import dev.store.server.dns.DnsSettings;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.keys.audit.AuditSettings;
import dev.store.server.node.console.ConsoleSettings;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests loading and validating the settings of a node. */
public class SettingsLoaderTest {
    public static final String WHOLE_FILE = """
                node:
                  name: a
                  data: /var/lib/store
                  shutdown-timeout: 1m
                client:
                  listen: 0.0.0.0:1
                  advertise: a.example:1
                  max-connections: 2
                  max-calls-per-connection: 3
                  keepalive-time: 4s
                  keepalive-timeout: 5s
                  min-keepalive-interval: 6s
                http:
                  listen: 0.0.0.0:8
                dns:
                  listen: 0.0.0.0:9
                  ttl: 5s
                consul:
                  datacenter: eu-1
                raft:
                  listen: "[::1]:2"
                  advertise: a.example:2
                  election-timeout-min: 300ms
                  election-timeout-max: 600ms
                  step-over: 12@34
                tls:
                  mode: Prefer
                  certificate: /etc/store/a.crt
                  key: /etc/store/a.key
                  authorities: /etc/store/ca.crt
                  revocations: /etc/store/ca.crl
                  client-certificates: require
                  member-name: "{name}.store.example"
                cluster:
                  name: c
                  id: 6ba7b810-9dad-41d1-80b4-00c04fd430c8
                  members: [a=a.example:2/a.example:1, "b=b.example:2/b.example:1"]
                  join: false
                snapshot:
                  log-bytes: 2MiB
                  interval: 0
                  keep-log-entries: 7
                  keep-log-bytes: 3MiB
                history:
                  keep-time: 7d
                  keep-revisions: 1000
                  check-interval: 1500ms
                limits:
                  request-bytes: 65536
                  watches-per-stream: 8
                  watches-per-member: 9
                  read-threads: 10
                  read-queue: 11
                peer:
                  propose-timeout: 12s
                  read-timeout: 13s
                  status-timeout: 14s
                checks:
                  enabled: true
                  allowed: [10.0.0.0/8, "fd00::1"]
                access:
                  jwt-issuer: https://issuer.example
                  jwt-audience: store
                  jwt-keys: /etc/store/issuer.json
                  jwt-user: email
                audit:
                  file: /var/log/store/audit.json
                  changes: true
                  max-size: 1MiB
                  files: 3
                tracing:
                  endpoint: http://collector.example:4318
                  share: 0.5
                  headers: /etc/store/collector.headers
                log:
                  level: DEBUG
                """;

    @TempDir
    Path directory;

    @Test
    void theDefaultIsASingleNodeClusterOnLoopback() {
        ServerSettings settings = load(Map.of(), Map.of());

        assertThat(settings.node())
                .isEqualTo(new NodeSettings("n1", Path.of("store-data"), Duration.ofSeconds(15), true, false));
        assertThat(settings.client())
                .isEqualTo(new ClientSettings(
                        new Endpoint("127.0.0.1", 7400),
                        new Endpoint("127.0.0.1", 7400),
                        ClientSettings.connectionsOfHeap(),
                        10_000,
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(5)));
        assertThat(settings.raft())
                .isEqualTo(new RaftSettings(
                        new Endpoint("127.0.0.1", 7401),
                        new Endpoint("127.0.0.1", 7401),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        ""));
        assertThat(settings.cluster().members()).isEmpty();
        assertThat(settings.cluster().join()).isFalse();
        assertThat(settings.snapshot())
                .isEqualTo(new SnapshotSettings(128L << 20, Duration.ofHours(1), 10_000, 256L << 20));
        assertThat(settings.history()).isEqualTo(new HistorySettings(Duration.ofHours(1), 0, Duration.ofMinutes(1)));
        assertThat(settings.limits())
                .isEqualTo(new LimitsSettings(1536 * 1024, 100_000, 100_000, 2, 4_096, Duration.ofMinutes(2)));
        assertThat(settings.peer())
                .isEqualTo(new PeerSettings(Duration.ofSeconds(10), Duration.ofSeconds(5), Duration.ofSeconds(2)));
        assertThat(settings.log()).isEqualTo(new LogSettings("info"));
    }

    @Test
    void everyKeyOfTheFileReachesItsPlace() throws IOException {
        Path file = file(WHOLE_FILE);

        ServerSettings settings = TestProduct.PRODUCT.settings(new SettingsSources(file, Map.of(), Map.of()));

        Endpoint client = new Endpoint("a.example", 1);
        Endpoint raft = new Endpoint("a.example", 2);
        InitialMember a = new InitialMember("a", raft, client);
        InitialMember b = new InitialMember("b", new Endpoint("b.example", 2), new Endpoint("b.example", 1));
        List<Record> expected = List.of(
                new NodeSettings("a", Path.of("/var/lib/store"), Duration.ofMinutes(1), true, false),
                new ClientSettings(
                        new Endpoint("0.0.0.0", 1),
                        client,
                        2,
                        3,
                        Duration.ofSeconds(4),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(6)),
                new HttpSettings(Optional.of(new Endpoint("0.0.0.0", 8)), true, List.of()),
                new ConsoleSettings(true),
                new DnsSettings(Optional.of(new Endpoint("0.0.0.0", 9)), true, Duration.ofSeconds(5)),
                new ConsulSettings(Optional.of("eu-1")),
                new RaftSettings(new Endpoint("::1", 2), raft, Duration.ofMillis(300), Duration.ofMillis(600), "12@34"),
                tlsOfTheWholeFile(),
                new ClusterSettings(
                        "c",
                        UUID.fromString("6ba7b810-9dad-41d1-80b4-00c04fd430c8"),
                        List.of(a, b),
                        false,
                        FoundingPolicy.DEFAULT,
                        FeatureLevel.NEWEST,
                        Optional.empty(),
                        Optional.empty()),
                new SnapshotSettings(2L << 20, Duration.ZERO, 7, 3L << 20),
                new HistorySettings(Duration.ofDays(7), 1_000, Duration.ofMillis(1_500)),
                new LimitsSettings(65_536, 8, 9, 10, 11, Duration.ofMinutes(2)),
                new PeerSettings(Duration.ofSeconds(12), Duration.ofSeconds(13), Duration.ofSeconds(14)),
                new ChecksSettings(true, List.of(AddressRange.parse("10.0.0.0/8"), AddressRange.parse("fd00::1"))),
                new AccessSettings(
                        "https://issuer.example",
                        "store",
                        "/etc/store/issuer.json",
                        "email",
                        List.of(),
                        Optional.empty()),
                new AuditSettings(Optional.of(Path.of("/var/log/store/audit.json")), true, 1 << 20, 3),
                new TracingSettings(
                        Optional.of("http://collector.example:4318"),
                        0.5,
                        Optional.of(Path.of("/etc/store/collector.headers"))),
                new LogSettings("debug"));
        assertThat(expected)
                .allSatisfy(
                        section -> assertThat(settings.get(section.getClass())).isEqualTo(section));
    }

    @Test
    void encryptionWithoutItsFilesIsRefusedAndSoAreFilesWithoutEncryption() {
        assertThat(problems(new SettingsSources(null, Map.of(), Map.of("tls.mode", "accept", "tls.key", "a.key"))))
                .containsExactly(
                        "tls.certificate: not set (expected: a PEM file, because tls.mode is accept)",
                        "tls.authorities: not set (expected: a PEM file, because tls.mode is accept)");
        assertThat(problems(new SettingsSources(null, Map.of(), Map.of("tls.certificate", "a.crt"))))
                .containsExactly("tls.mode: not set (expected: accept, prefer or require, because tls.certificate"
                        + " is set; or an explicit off)");
        assertThat(load(Map.of(), Map.of("tls.certificate", "a.crt", "tls.mode", "off"))
                        .tls()
                        .mode())
                .isEqualTo(TlsMode.OFF);
    }

    @Test
    void eachAdapterHasItsOwnSwitch() {
        List<String> adapters =
                List.of("json", "etcd", "consul", "spring", "eureka", "dns", "xds", "zookeeper", "nacos");
        for (String adapter : adapters) {
            ServerSettings settings =
                    load(Map.of("STORE_ADAPTERS_" + adapter.toUpperCase(Locale.ROOT), "false"), Map.of());
            assertThat(adapters).filteredOn(settings::isDisabled).containsExactly(adapter);
        }
    }

    @Test
    void flagsBeatTheEnvironmentWhichBeatsTheFileWhichBeatsDefaults() throws IOException {
        Path file = file("cluster: {name: file}\nlog: {level: warn}\nnode: {name: from-file}");

        ServerSettings effective = TestProduct.PRODUCT.settings(new SettingsSources(
                file,
                Map.of("STORE_CLUSTER_NAME", "environment", "STORE_LOG_LEVEL", "debug"),
                Map.of("log.level", "trace")));

        assertThat(effective.node().name()).isEqualTo("from-file");
        assertThat(effective.cluster().name()).isEqualTo("environment");
        assertThat(effective.log().level()).isEqualTo("trace");
        assertThat(origin(effective, "node.name")).isEqualTo(file + ":3");
        assertThat(origin(effective, "cluster.name")).isEqualTo("STORE_CLUSTER_NAME");
        assertThat(origin(effective, "log.level")).isEqualTo("--log.level");
        assertThat(origin(effective, "raft.listen")).isEqualTo("default");
    }

    @Test
    void unknownKeysOfEverySourceAreRefusedTogetherWithASuggestionAndTheirLine() throws IOException {
        Path file = file("node:\n  nam: x\nclustr:\n  join: true\n");

        assertThat(problems(new SettingsSources(
                        file, Map.of("STORE_RAFT_LISTE", "x", "STORE_ENDPOINTS", "fine"), Map.of("loglevel", "x"))))
                .containsExactly(
                        file + ":2: unknown key node.nam; did you mean node.name?",
                        file + ":4: unknown key clustr.join; did you mean cluster.join?",
                        "STORE_RAFT_LISTE: unknown environment variable; did you mean STORE_RAFT_LISTEN?",
                        "--loglevel: unknown flag; did you mean --log.level?");
    }

    @Test
    void aMisspelledSwitchIsRefusedWithItsRealName() throws IOException {
        Map<String, String> environment = Map.of("STORE_ADAPTER_ETCD", "false", "STORE_DNS_ENABLED", "false");
        Path file = file("consul:\n  enabled: false\n");

        assertThat(problems(new SettingsSources(file, environment, Map.of("adapters.console", "false"))))
                .map(problem -> problem.replaceFirst(".*did you mean ", ""))
                .containsExactly(
                        "adapters.consul?", "STORE_ADAPTERS_ETCD?", "STORE_ADAPTERS_DNS?", "--console.enabled?");
    }

    @Test
    void aFileInAnotherEncodingIsRefusedWithItsLine() throws IOException {
        Path file = Files.write(
                directory.resolve("store.yaml"), "node:\n  data: /srv/zoë\n".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(problems(new SettingsSources(file, Map.of(), Map.of())))
                .anySatisfy(p -> assertThat(p).contains(file + ": line 2: byte 0xeb (expected: UTF-8"));
        Files.writeString(file, "\uFEFFnode:\r\n  name: n7\r\n");
        assertThat(TestProduct.PRODUCT
                        .settings(new SettingsSources(file, Map.of(), Map.of()))
                        .node()
                        .name())
                .isEqualTo("n7");
    }

    @Test
    void allProblemsAreReportedAtOnceWithTheOffendingAndTheExpectedValue() throws IOException {
        Path file = file("""
                node:
                  name: "Not A Name"
                  shutdown-timeout: soon
                client:
                  listen: nowhere
                  max-connections: 1000001
                snapshot:
                  log-bytes: 3
                limits:
                  request-bytes: 1GiB
                """);

        assertThat(problems(new SettingsSources(file, Map.of(), Map.of("raft.election-timeout-max", "1s"))))
                .anySatisfy(p -> assertThat(p).contains("node.name: \"Not A Name\" (expected: 1 to 63 characters"))
                .anySatisfy(p -> assertThat(p)
                        .isEqualTo(file + ":3: node.shutdown-timeout: \"soon\""
                                + " (expected: a duration such as 250ms, 5s, 10m, 24h or 7d)"))
                .anySatisfy(p -> assertThat(p).contains(":5: client.listen: \"nowhere\" (expected: host:port)"))
                .anySatisfy(p -> assertThat(p).contains("client.max-connections: 1000001 (expected: 0 to 1000000)"))
                .anySatisfy(p -> assertThat(p).contains(":8: snapshot.log-bytes: 3 (expected: 1MiB to 64GiB)"))
                .anySatisfy(p -> assertThat(p).contains(":10: limits.request-bytes: 1GiB (expected: 64KiB to 1536KiB)"))
                .anySatisfy(p -> assertThat(p).contains("raft.election-timeout-max: 1s (expected: 1200ms to 2m)"))
                .hasSize(7);
    }

    @Test
    void theProposeTimeoutMustExceedTheElectionTimeout() {
        Map<String, String> slow = Map.of("raft.election-timeout-min", "10s", "raft.election-timeout-max", "12s");
        assertThat(problems(new SettingsSources(null, Map.of(), slow)))
                .containsExactly("peer.propose-timeout: 10s (expected: more than raft.election-timeout-max: 12s)");
    }

    @Test
    void invalidYamlIsReportedWithItsLine() throws IOException {
        Path file = file("node:\n  name: [\n");

        assertThat(problems(new SettingsSources(file, Map.of(), Map.of())))
                .singleElement()
                .satisfies(p -> assertThat(p).startsWith(file + ":3: not YAML:"));
    }

    @Test
    void aKeySetTwiceIsRefused() throws IOException {
        Path file = file("node:\n  name: a\nnode.name: b\n");

        assertThat(problems(new SettingsSources(file, Map.of(), Map.of())))
                .containsExactly(file + ":3: node.name: set twice (first at " + file + ":2)");
    }

    @Test
    void theHttpPortIsTwoAboveThatOfClientsUnlessItIsSetOrTaken() {
        assertThat(http(Map.of()))
                .isEqualTo(new HttpSettings(Optional.of(new Endpoint("127.0.0.1", 7402)), false, List.of()));
        assertThat(http(Map.of("client.listen", "127.0.0.1:7410")).listen()).hasValue(new Endpoint("127.0.0.1", 7412));
        assertThat(http(Map.of("http.listen", ""))).isEqualTo(new HttpSettings(Optional.empty(), true, List.of()));
        assertThat(http(Map.of("raft.listen", "127.0.0.1:7402")).listen()).isEmpty();
        assertThat(http(Map.of("cluster.members", "n1=h:7401/h:7400,n2=h:7403/h:7402"))
                        .listen())
                .isEmpty();
        assertThat(http(Map.of("client.listen", "127.0.0.1:0")).listen()).isEmpty();
    }

    @Test
    void theDnsPortIsThreeAboveThatOfClientsAndNoOtherPortOfTheNode() {
        assertThat(load(Map.of(), Map.of("client.listen", "127.0.0.1:7410")).get(DnsSettings.class))
                .isEqualTo(new DnsSettings(Optional.of(new Endpoint("127.0.0.1", 7413)), false, Duration.ZERO));
        assertThat(problems(new SettingsSources(
                        null, Map.of(), Map.of("http.listen", "127.0.0.1:53", "dns.listen", "127.0.0.1:53"))))
                .containsExactly("--dns.listen: 127.0.0.1:53 (expected: an address other than http.listen)");
    }

    private static HttpSettings http(Map<String, String> flags) {
        return load(Map.of(), flags).http();
    }

    @Test
    void aMissingFileIsReported() {
        Path file = directory.resolve("absent.yaml");

        assertThat(problems(new SettingsSources(file, Map.of(), Map.of())))
                .containsExactly(file + ": cannot be read: java.nio.file.NoSuchFileException: " + file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# nothing\n", "---\n...\n", "node:\n  # name: a\nclient:\n", "node: {}\nlog: ~\n"})
    void whatIsLeftEmptyOrCommentedOutSetsNothing(String text) throws IOException {
        Path file = file(text);

        SettingValues values = TestProduct.PRODUCT
                .settings(new SettingsSources(file, Map.of(), Map.of()))
                .values();
        assertThat(values.catalog().settings()).isNotEmpty().noneMatch(values::isSet);
    }

    @Test
    void advertisedAddressesComeFromTheMemberListOfTheCluster() {
        ServerSettings settings = load(
                Map.of(),
                Map.of(
                        "node.name", "b",
                        "client.listen", "0.0.0.0:7400",
                        "raft.listen", "0.0.0.0:7401",
                        "cluster.members", "a=10.0.0.1:7401/10.0.0.1:7400,b=10.0.0.2:7401/10.0.0.2:7400"));

        assertThat(settings.client().advertise()).isEqualTo(new Endpoint("10.0.0.2", 7400));
        assertThat(settings.raft().advertise()).isEqualTo(new Endpoint("10.0.0.2", 7401));
    }

    @Test
    void aWildcardAddressCannotBeAdvertised() {
        assertThat(problems(new SettingsSources(null, Map.of(), Map.of("client.listen", "0.0.0.0:7400"))))
                .singleElement()
                .satisfies(p -> assertThat(p).startsWith("client.advertise: 0.0.0.0:7400 (expected: an address"));
    }

    @Test
    void aNodeMustBeInTheMemberListItIsGiven() {
        assertThat(problems(
                        new SettingsSources(null, Map.of(), Map.of("cluster.members", "a=h:1/h:2", "node.name", "b"))))
                .singleElement()
                .satisfies(p -> assertThat(p).contains("a list with this node, node.name: b"));
    }

    @Test
    void membersMustDifferInNameAndAddress() {
        assertThat(problems(new SettingsSources(null, Map.of(), Map.of("cluster.members", "n1=h:1/h:2,n1=h:3/h:2"))))
                .contains(
                        "--cluster.members: n1 (expected: only once)", "--cluster.members: h:2 (expected: only once)");
    }

    @Test
    void aNodeThatJoinsHasNoMemberList() {
        assertThat(problems(new SettingsSources(
                        null, Map.of(), Map.of("cluster.members", "n1=h:1/h:2", "cluster.join", "true"))))
                .anySatisfy(p -> assertThat(p).contains("none together with cluster.join: true"));
    }

    @Test
    void clustersOfDifferentNamesHaveDifferentIdsAndOneNameGivesOneId() {
        UUID a = load(Map.of(), Map.of("cluster.name", "a")).cluster().id();

        assertThat(a)
                .isEqualTo(load(Map.of(), Map.of("cluster.name", "a")).cluster().id());
        assertThat(a)
                .isNotEqualTo(
                        load(Map.of(), Map.of("cluster.name", "b")).cluster().id());
    }

    @ParameterizedTest
    @CsvSource({"64MiB,67108864", "1.5MiB,1572864", "100KB,100000", "4 GiB,4294967296", "1048577,1048577"})
    void sizesHaveUnits(String text, long bytes) {
        assertThat(SettingType.size("0", "1TiB").parser().apply(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"250ms,250", "5s,5000", "2m,120000", "1.5h,5400000", "7d,604800000", "0,0"})
    void durationsHaveUnits(String text, long millis) {
        assertThat(SettingType.duration("0", "365d").parser().apply(text)).isEqualTo(Duration.ofMillis(millis));
    }

    private static ServerSettings load(Map<String, String> environment, Map<String, String> flags) {
        return TestProduct.PRODUCT.settings(new SettingsSources(null, environment, flags));
    }

    private static String origin(ServerSettings effective, String name) {
        return effective
                .values()
                .origin(TestProduct.PRODUCT.catalog().find(name).orElseThrow());
    }

    private static List<String> problems(SettingsSources sources) {
        SettingsException failure =
                catchThrowableOfType(SettingsException.class, () -> TestProduct.PRODUCT.settings(sources));
        assertThat(failure).as("refused").isNotNull();
        return failure.problems();
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("store.yaml"), text);
    }

    private static TlsSettings tlsOfTheWholeFile() {
        return new TlsSettings(
                TlsMode.PREFER,
                Optional.of(Path.of("/etc/store/a.crt")),
                Optional.of(Path.of("/etc/store/a.key")),
                Optional.of(Path.of("/etc/store/ca.crt")),
                Optional.of(Path.of("/etc/store/ca.crl")),
                ClientCertificates.REQUIRE,
                Optional.empty(),
                "{name}.store.example",
                TlsProvider.JDK,
                ProxyTlsSettings.defaults(false));
    }
}
