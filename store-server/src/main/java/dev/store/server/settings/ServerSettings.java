package dev.store.server.settings;

import dev.store.server.core.settings.Setting;
import dev.store.server.core.settings.SettingValues;
import dev.store.server.core.settings.SettingsCatalog;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** All settings of a node, with one component for each section of {@code store.yaml}. */
public record ServerSettings(
        NodeSettings node,
        ClientSettings client,
        HttpSettings http,
        ConsoleSettings console,
        DnsSettings dns,
        ConsulSettings consul,
        RaftSettings raft,
        TlsSettings tls,
        ClusterSettings cluster,
        SnapshotSettings snapshot,
        HistorySettings history,
        LimitsSettings limits,
        PeerSettings peer,
        ChecksSettings checks,
        AccessSettings access,
        AuditSettings audit,
        TracingSettings tracing,
        LogSettings log,
        AdapterSettings adapters,
        SecretsSettings secrets,
        ZooKeeperSettings zookeeper,
        BackupSettings backup) {

    public static final SettingsCatalog CATALOG = new SettingsCatalog(List.of(
            NodeSettings.SECTION,
            ClientSettings.SECTION,
            HttpSettings.SECTION,
            AdapterSettings.SECTION,
            ConsoleSettings.SECTION,
            DnsSettings.SECTION,
            ConsulSettings.SECTION,
            ZooKeeperSettings.SECTION,
            RaftSettings.SECTION,
            TlsSettings.SECTION,
            ClusterSettings.SECTION,
            SnapshotSettings.SECTION,
            BackupSettings.SECTION,
            HistorySettings.SECTION,
            LimitsSettings.SECTION,
            PeerSettings.SECTION,
            ChecksSettings.SECTION,
            AccessSettings.SECTION,
            SecretsSettings.SECTION,
            AuditSettings.SECTION,
            TracingSettings.SECTION,
            LogSettings.SECTION));

    ServerSettings(SettingValues values) {
        this(
                new NodeSettings(values),
                new ClientSettings(values),
                new HttpSettings(values),
                new ConsoleSettings(values),
                new DnsSettings(values),
                new ConsulSettings(values),
                new RaftSettings(values),
                new TlsSettings(values),
                new ClusterSettings(values),
                new SnapshotSettings(values),
                new HistorySettings(values),
                new LimitsSettings(values),
                new PeerSettings(values),
                new ChecksSettings(values),
                new AccessSettings(values),
                new AuditSettings(values),
                new TracingSettings(values),
                new LogSettings(values),
                new AdapterSettings(values),
                new SecretsSettings(values),
                new ZooKeeperSettings(values),
                new BackupSettings(values));
        // Invalid values were replaced by defaults, which could cause misleading errors in the checks across sections.
        if (values.allValid()) {
            checkPorts(values);
            checkProposeTimeout(values);
            checkMembers(values);
            checkPaths(values);
        }
    }

    /** A copy of the data directory must not be enough to read the secrets, and its loss must not include the backup. */
    private void checkPaths(SettingValues values) {
        secrets.keyFile().ifPresent(file -> checkOutsideData(values, SecretsSettings.KEY_FILE, file, "file"));
        backup.keyFile().ifPresent(file -> checkOutsideData(values, BackupSettings.KEY_FILE, file, "file"));
        if (backup.isEnabled() && !backup.isBucket()) {
            checkOutsideData(values, BackupSettings.TARGET, Path.of(backup.target()), "directory");
        }
    }

    private void checkOutsideData(SettingValues values, Setting<?> setting, Path path, String kind) {
        Path data = node.data().toAbsolutePath().normalize();
        values.check(
                !path.toAbsolutePath().normalize().startsWith(data),
                setting,
                path,
                "a " + kind + " outside the data directory " + data);
    }

    private void checkPorts(SettingValues values) {
        values.check(
                client.listen().port() == 0 || !client.listen().equals(raft.listen()),
                RaftSettings.LISTEN,
                raft.listen(),
                "an address other than client.listen");
        checkApart(values, HttpSettings.LISTEN, http.listen());
        if (adapters.isEnabled(Adapter.ZOOKEEPER)) {
            checkApart(values, ZooKeeperSettings.LISTEN, zookeeper.listen());
        }
        if (!adapters.isEnabled(Adapter.DNS)) {
            return;
        }
        checkApart(values, DnsSettings.LISTEN, dns.listen());
        values.check(
                dns.listen().isEmpty()
                        || dns.listen().get().port() == 0
                        || !dns.listen().equals(http.listen()),
                DnsSettings.LISTEN,
                dns.listen().map(Endpoint::toString).orElse(""),
                "an address other than http.listen");
    }

    private void checkApart(SettingValues values, Setting<?> setting, Optional<Endpoint> listen) {
        listen.filter(own -> own.port() != 0)
                .ifPresent(own -> values.check(
                        !own.equals(client.listen()) && !own.equals(raft.listen()),
                        setting,
                        own,
                        "an address other than client.listen and raft.listen"));
    }

    /**
     * The propose timeout must outlast an election, or every write during an election would have an unknown outcome.
     */
    private void checkProposeTimeout(SettingValues values) {
        values.check(
                peer.proposeTimeout().compareTo(raft.electionTimeoutMax()) > 0,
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
                    client.advertise(),
                    self.get().client());
            checkListed(
                    values, RaftSettings.ADVERTISE, raft.advertise(), self.get().raft());
        } else {
            values.check(
                    cluster.members().isEmpty(),
                    ClusterSettings.MEMBERS,
                    cluster.members(),
                    "a list with this node, node.name: " + node.name() + ", or cluster.join: true to join later");
        }
    }

    private static void checkListed(SettingValues values, Setting<?> setting, Endpoint own, Endpoint listed) {
        values.check(own.equals(listed), setting, own, listed + " as in cluster.members");
    }
}
