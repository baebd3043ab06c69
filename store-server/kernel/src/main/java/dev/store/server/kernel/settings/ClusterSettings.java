package dev.store.server.kernel.settings;

import dev.store.raft.FoundingPolicy;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Settings of the cluster that the node belongs to.
 *
 * @param name the cluster's name
 * @param id the id of its Raft group
 * @param members the voters of a new cluster; empty for a single-node cluster, or to join an existing one
 * @param join whether to wait to be added to an existing cluster
 * @param founding when a node with an empty data directory may found a cluster
 * @param maxFeatureLevel the highest feature level that this member agrees to
 * @param region the name by which linked clusters know this one
 * @param linkCredentials the directory with the credentials of links to other regions
 */
public record ClusterSettings(
        String name,
        UUID id,
        List<InitialMember> members,
        boolean join,
        FoundingPolicy founding,
        int maxFeatureLevel,
        Optional<String> region,
        Optional<Path> linkCredentials) {

    /** A region is also a Consul datacenter, so it has the same form. */
    public static final String REGION_PATTERN = "[a-z0-9_-]{1,63}";

    public static final String REGION_RANGE = "1 to 63 characters of a-z, 0-9, '-' and '_'";

    static final SettingsSection SECTION = new SettingsSection("cluster", ClusterSettings::new);
    private static final Setting<String> NAME = SECTION.setting(
            "name", SettingType.NAME, "store", "Name of the cluster. Use the same value on all members.");
    private static final Setting<Optional<UUID>> ID = SECTION.setting(
            "id",
            SettingType.optional(SettingType.ID),
            "",
            "UUID of the Raft group. Use the same value on all members. Default: derived from"
                    + " cluster.name. Set it if two clusters with the same name could reach each other.");
    static final Setting<List<InitialMember>> MEMBERS = SECTION.setting(
            "members",
            SettingType.listOf("members", InitialMember::parse),
            "",
            "Voters of a new cluster, each as name=raftHost:port/clientHost:port. Use the same list on"
                    + " all of them. A node with an empty data directory asks them whether it must join as a"
                    + " replacement. A member that is restarted at a new address also reads the list. Empty: a"
                    + " single-node cluster.");
    private static final Setting<Boolean> JOIN = SECTION.setting(
            "join",
            SettingType.SWITCH,
            "false",
            "Start with an empty data directory and wait to be added to an existing cluster."
                    + " cluster.members must be empty.");

    private static final Setting<String> FOUNDING = SECTION.setting(
            "founding",
            SettingType.oneOf("majority", "all", "never"),
            "all",
            "When a node with an empty data directory may found a new cluster. all: after all of cluster.members have"
                    + " responded that they have no data. majority: together with a majority of them, even if the others have"
                    + " data. never: it only joins an existing cluster, like etcd's initial-cluster-state=existing.");
    private static final Setting<List<Endpoint>> WITNESSES = SECTION.setting(
            "founding-witnesses",
            SettingType.listOf("addresses", Endpoint::parse),
            "",
            "Client addresses of further nodes that may have the cluster's data, each as host:port. Before it founds"
                    + " a cluster, a node asks them as it asks cluster.members.");

    private static final Setting<Optional<Integer>> MAX_FEATURE_LEVEL = SECTION.setting(
            "max-feature-level",
            SettingType.optional(SettingType.number(FeatureLevel.MINIMUM, FeatureLevel.NEWEST)
                    .noting("end a lower hold on 0.4.0, before the upgrade")),
            "",
            "Holds the cluster at this feature level, so that an upgrade can be rolled back. Version 0.4.0 has level 14."
                    + " Use the same value on all members. Empty: the level rises when the last member is upgraded.");

    public static final Setting<Optional<String>> REGION = SECTION.setting(
            "region",
            SettingType.optional(SettingType.text(REGION_PATTERN, REGION_RANGE)),
            "",
            "Name of this cluster in links with other regions, and its datacenter in Consul's API and in DNS. Use the"
                    + " same value on all members. Empty: the cluster has no links.");
    private static final Setting<Optional<Path>> LINK_CREDENTIALS = SECTION.setting(
            "link-credentials",
            SettingType.optional(SettingType.DIRECTORY),
            "",
            "Directory with one subdirectory for each credential of a link to another region. A subdirectory has"
                    + " ca.pem, and either token or cert.pem and key.pem. The files are reloaded when they change.");

    private static final int MAX_WITNESSES = 64;
    private static final int MAX_MEMBERS = 31;

    public ClusterSettings {
        members = List.copyOf(members);
    }

    ClusterSettings(SettingValues values) {
        this(
                values.get(NAME),
                values.getOr(ID, () -> derivedId(values.get(NAME))),
                values.get(MEMBERS),
                values.get(JOIN),
                new FoundingPolicy(
                        FoundingPolicy.Mode.valueOf(values.get(FOUNDING).toUpperCase(Locale.ROOT)),
                        values.get(WITNESSES).stream().map(Endpoint::toString).toList()),
                values.get(MAX_FEATURE_LEVEL).orElse(FeatureLevel.NEWEST),
                values.get(REGION),
                values.get(LINK_CREDENTIALS));
        int witnesses = founding.witnesses().size();
        values.check(witnesses <= MAX_WITNESSES, WITNESSES, witnesses, "at most " + MAX_WITNESSES);
        values.check(members.size() <= MAX_MEMBERS, MEMBERS, members.size(), "at most " + MAX_MEMBERS);
        values.check(!join || members.isEmpty(), MEMBERS, members, "none together with cluster.join: true");
        Set<String> seen = new HashSet<>();
        for (InitialMember member : members) {
            String name = member.name();
            values.check(SettingType.NAME.allowed().test(name), MEMBERS, "\"" + name + "\"", SettingType.NAME.range());
            for (Object identity : List.of(name, member.raft(), member.client())) {
                values.check(seen.add(identity.toString()), MEMBERS, identity, "only once");
            }
        }
    }

    /** This node's entry in the list of members. */
    static Optional<InitialMember> self(SettingValues values) {
        String name = values.get(NodeSettings.NAME);
        return values.get(MEMBERS).stream()
                .filter(member -> member.name().equals(name))
                .findFirst();
    }

    /**
     * The advertised address of a port: the setting, or else this node's entry in the list of members, or else the
     * listen address.
     */
    static Endpoint advertised(
            SettingValues values,
            Setting<Optional<Endpoint>> setting,
            Function<InitialMember, Endpoint> listed,
            Setting<Endpoint> listen) {
        Endpoint endpoint = values.getOr(setting, () -> self(values).map(listed).orElseGet(() -> values.get(listen)));
        values.check(
                !endpoint.isWildcard(),
                setting,
                endpoint,
                "an address that others can connect to; set it when the listen address is a wildcard and cluster.members does"
                        + " not list this node");
        return endpoint;
    }

    /** The id of a cluster that has not set {@code cluster.id}. */
    public static UUID derivedId(String name) {
        return UUID.nameUUIDFromBytes(("store cluster " + name).getBytes(StandardCharsets.UTF_8));
    }
}
