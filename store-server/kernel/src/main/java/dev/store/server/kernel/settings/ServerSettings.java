package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import dev.store.server.kernel.settings.parsing.SettingsErrors;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** All settings of a node: one record for each section of {@code store.yaml}, and the raw values with their sources. */
public final class ServerSettings {
    /** The sections that every node has. Each feature declares its own. */
    public static final List<SettingsSection> SECTIONS = List.of(
            NodeSettings.SECTION,
            ClientSettings.SECTION,
            HttpSettings.SECTION,
            RaftSettings.SECTION,
            TlsSettings.SECTION,
            ClusterSettings.SECTION,
            SnapshotSettings.SECTION,
            HistorySettings.SECTION,
            LimitsSettings.SECTION,
            PeerSettings.SECTION,
            AccessSettings.SECTION,
            TracingSettings.SECTION,
            LogSettings.SECTION);

    /** The section with the switches of the protocol adapters. */
    public static final String ADAPTERS = "adapters";

    private final SettingValues values;
    private final Map<Class<?>, Record> sections = new HashMap<>();
    private final List<OptionalPort> optionalPorts = new ArrayList<>();

    private ServerSettings(SettingValues values) {
        this.values = values;
        for (SettingsSection section : values.catalog().sections()) {
            section.read(values).ifPresent(record -> {
                sections.put(record.getClass(), record);
                if (record instanceof OptionalPort port && !isDisabled(section.name())) {
                    optionalPorts.add(port);
                }
            });
        }
        // Invalid values were replaced by defaults, which could cause misleading errors in the checks across sections.
        if (values.allValid()) {
            checkPorts();
            checkProposeTimeout(values);
            checkMembers(values);
        }
    }

    /**
     * Loads and validates the settings.
     *
     * @throws SettingsException with all problems
     */
    public static ServerSettings load(SettingsCatalog catalog, SettingsSources sources) {
        SettingsErrors errors = new SettingsErrors();
        SettingValues values = sources.read(catalog, errors);
        // A section without a record is validated too.
        catalog.sections().stream()
                .filter(section -> section.name().equals(ADAPTERS))
                .flatMap(section -> section.settings().stream())
                .forEach(values::get);
        ServerSettings settings = new ServerSettings(values);
        errors.throwIfAny(SettingsException::new);
        return settings;
    }

    /** The record of a section. */
    public <T extends Record> T get(Class<T> section) {
        return section.cast(Objects.requireNonNull(sections.get(section), section.getName()));
    }

    public NodeSettings node() {
        return get(NodeSettings.class);
    }

    public ClientSettings client() {
        return get(ClientSettings.class);
    }

    public HttpSettings http() {
        return get(HttpSettings.class);
    }

    public RaftSettings raft() {
        return get(RaftSettings.class);
    }

    public TlsSettings tls() {
        return get(TlsSettings.class);
    }

    public ClusterSettings cluster() {
        return get(ClusterSettings.class);
    }

    public SnapshotSettings snapshot() {
        return get(SnapshotSettings.class);
    }

    public HistorySettings history() {
        return get(HistorySettings.class);
    }

    public LimitsSettings limits() {
        return get(LimitsSettings.class);
    }

    public PeerSettings peer() {
        return get(PeerSettings.class);
    }

    public AccessSettings access() {
        return get(AccessSettings.class);
    }

    public TracingSettings tracing() {
        return get(TracingSettings.class);
    }

    public LogSettings log() {
        return get(LogSettings.class);
    }

    /** Whether the adapter with this key is switched off. */
    public boolean isDisabled(String adapter) {
        return values.catalog()
                .find(ADAPTERS + "." + adapter)
                .filter(setting -> values.get(setting).equals(false))
                .isPresent();
    }

    /** The optional ports, without those of disabled adapters. */
    public List<OptionalPort> optionalPorts() {
        return List.copyOf(optionalPorts);
    }

    /** The names of the settings by which the operator has overridden a safe default. They all start with "insecure-". */
    public List<String> insecureOverrides() {
        return values.catalog().settings().stream()
                .filter(setting -> setting.name().contains(".insecure-")
                        && values.get(setting).equals(true))
                .map(Setting::name)
                .toList();
    }

    /** The raw values and their sources. */
    public SettingValues values() {
        return values;
    }

    private void checkPorts() {
        Endpoint clients = client().listen();
        Endpoint members = raft().listen();
        values.check(
                clients.port() == 0 || !clients.equals(members),
                RaftSettings.LISTEN,
                members,
                "an address other than client.listen");
        Map<Endpoint, String> chosen = new HashMap<>();
        for (OptionalPort port : optionalPorts) {
            port.listen().filter(own -> own.port() != 0).ifPresent(own -> {
                values.check(
                        !own.equals(clients) && !own.equals(members),
                        port.listenSetting(),
                        own,
                        "an address other than client.listen and raft.listen");
                values.check(
                        !chosen.containsKey(own),
                        port.listenSetting(),
                        own,
                        "an address other than " + chosen.get(own));
                if (port.chosen()) {
                    chosen.put(own, port.listenSetting().name());
                }
            });
        }
    }

    /**
     * The propose timeout must outlast an election, or every write during an election would have an unknown outcome.
     */
    private void checkProposeTimeout(SettingValues values) {
        values.check(
                peer().proposeTimeout().compareTo(raft().electionTimeoutMax()) > 0,
                PeerSettings.PROPOSE_TIMEOUT,
                values.text(PeerSettings.PROPOSE_TIMEOUT),
                "more than raft.election-timeout-max: " + values.text(RaftSettings.ELECTION_MAX));
    }

    private void checkMembers(SettingValues values) {
        Optional<InitialMember> self = ClusterSettings.self(values);
        if (self.isPresent()) {
            checkListed(
                    values,
                    ClientSettings.ADVERTISE,
                    client().advertise(),
                    self.get().client());
            checkListed(
                    values,
                    RaftSettings.ADVERTISE,
                    raft().advertise(),
                    self.get().raft());
        } else {
            values.check(
                    cluster().members().isEmpty(),
                    ClusterSettings.MEMBERS,
                    cluster().members(),
                    "a list with this node, node.name: " + node().name() + ", or cluster.join: true to join later");
        }
    }

    private static void checkListed(SettingValues values, Setting<?> setting, Endpoint own, Endpoint listed) {
        values.check(own.equals(listed), setting, own, listed + " as in cluster.members");
    }
}
