package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the Raft port and of elections.
 *
 * @param listen the address to listen on
 * @param advertise the address at which other members reach it
 * @param electionTimeoutMin the lower bound of the randomized election timeout
 * @param electionTimeoutMax the upper bound of the randomized election timeout
 * @param stepOver identifies a log entry whose commands are skipped; empty for none
 */
public record RaftSettings(
        Endpoint listen,
        Endpoint advertise,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        String stepOver) {

    static final SettingsSection SECTION = new SettingsSection("raft", RaftSettings::new);
    static final Setting<Endpoint> LISTEN = SECTION.setting(
            "listen", Endpoint.TYPE, "127.0.0.1:7401", "Address that the Raft port listens on, for other members.");
    static final Setting<Optional<Endpoint>> ADVERTISE = SECTION.setting(
            "advertise",
            SettingType.optional(Endpoint.TYPE),
            "",
            "host:port at which other members reach the Raft port. Default: this node's entry in"
                    + " cluster.members, or else raft.listen.");
    private static final Setting<Duration> ELECTION_MIN = SECTION.setting(
            "election-timeout-min",
            SettingType.duration("100ms", "1m"),
            "1s",
            "Minimum time without contact from the leader before a follower starts an election. It"
                    + " should be much longer than a network round trip plus a JVM pause.");
    static final Setting<Duration> ELECTION_MAX = SECTION.setting(
            "election-timeout-max",
            SettingType.duration("120ms", "2m"),
            "2s",
            "Maximum time without contact from the leader before a follower starts an election. It must"
                    + " be at least 1.2 times the minimum, to avoid split votes.");
    private static final Setting<String> STEP_OVER = SECTION.setting(
            "step-over",
            SettingType.text("([0-9]{1,18}@[0-9]{1,18})?", "INDEX@TIME, as shown in a member's log"),
            "",
            "Skip the commands of one log entry, to recover from an entry that crashes every member that"
                    + " applies it. Use the same value on all members. See docs/operations/troubleshooting.md.");

    RaftSettings(SettingValues values) {
        this(
                values.get(LISTEN),
                ClusterSettings.advertised(values, ADVERTISE, InitialMember::raft, LISTEN),
                values.get(ELECTION_MIN),
                values.get(ELECTION_MAX),
                values.get(STEP_OVER));
        // Candidates whose timeouts are drawn from a narrow interval split the vote repeatedly (Raft §5.2).
        long least = electionTimeoutMin.toMillis() * 12 / 10;
        values.check(
                electionTimeoutMax.toMillis() >= least,
                ELECTION_MAX,
                values.text(ELECTION_MAX),
                (least % 1_000 == 0 ? least / 1_000 + "s" : least + "ms") + " to 2m");
    }
}
