package dev.store.jepsen.run;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.workload.AccessWorkload;
import dev.store.jepsen.workload.AppendWorkload;
import dev.store.jepsen.workload.ApplicationWorkload;
import dev.store.jepsen.workload.BankWorkload;
import dev.store.jepsen.workload.ConfigWorkload;
import dev.store.jepsen.workload.CuratorWorkload;
import dev.store.jepsen.workload.ElectionWorkload;
import dev.store.jepsen.workload.LeaseWorkload;
import dev.store.jepsen.workload.LockWorkload;
import dev.store.jepsen.workload.OnceWorkload;
import dev.store.jepsen.workload.RegisterWorkload;
import dev.store.jepsen.workload.RegistryWorkload;
import dev.store.jepsen.workload.SetWorkload;
import dev.store.jepsen.workload.WatchWorkload;
import dev.store.jepsen.workload.Workload;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The values of {@code --workload}. */
public enum WorkloadKind {
    /** Reads, writes, compare-and-sets and deletions of single keys. */
    REGISTER(10, context -> new RegisterWorkload(context.nodes(), context.recorder(), context.random())),
    /** Adds unique elements to a set, and reads the whole set. */
    SET(10, context -> new SetWorkload(context.nodes(), context.recorder(), context.random())),
    /** Transactions that append to lists and read them. */
    APPEND(5, context -> new AppendWorkload(context.nodes(), context.recorder(), context.random())),
    /** Transfers between accounts, and reads of all balances at the current and at past revisions. */
    BANK(5, context -> new BankWorkload(context.nodes(), context.recorder(), context.random())),
    /** Many watchers that start, stop, lose their connections and stall. */
    WATCH(10, context -> new WatchWorkload(context.nodes(), context.recorder(), context.random(), context.revision())),
    /** Leases that are kept alive for a while and then left to expire. */
    LEASE(2, context -> new LeaseWorkload(context.nodes(), context.recorder(), context.random())),
    /** Locks whose holders sometimes outlive their leases, and the resources that the locks protect. */
    LOCK(5, context -> new LockWorkload(context.nodes(), context.recorder(), context.random(), 1)),
    /** Semaphores with three permits. */
    SEMAPHORE(5, context -> new LockWorkload(context.nodes(), context.recorder(), context.random(), 3)),
    /** Apache Curator's locks, over ZooKeeper's protocol. */
    CURATOR(2, context -> new CuratorWorkload(context.nodes(), context.recorder(), context.random())),
    /** Leader elections and their observers. */
    ELECTION(2, context -> new ElectionWorkload(context.nodes(), context.recorder(), context.random())),
    /** Service instances that register, send heartbeats and then stop sending them. */
    REGISTRY(2, context -> new RegistryWorkload(context.nodes(), context.recorder(), context.random())),
    /** Configuration entries that are published, rolled back and subscribed to. */
    CONFIG(5, context -> new ConfigWorkload(context.nodes(), context.recorder(), context.random())),
    /** Idempotent writes that are sent several times with the same operation id. */
    ONCE(8, context -> new OnceWorkload(context.nodes(), context.recorder(), context.random())),
    /** Writes that depend on a permission which is constantly granted and revoked. */
    ACCESS(8, context -> new AccessWorkload(context.nodes(), context.recorder(), context.random())),
    /** Long-running applications that use all features of the Java client. */
    APPLICATION(5, context -> new ApplicationWorkload(context.nodes(), context.recorder(), context.random()));

    private final int baseRate;

    @SuppressWarnings("ImmutableEnumChecker") // stateless
    private final Function<WorkloadContext, Workload> make;

    WorkloadKind(int baseRate, Function<WorkloadContext, Workload> make) {
        this.baseRate = baseRate;
        this.make = make;
    }

    /** The base rate in operations per second. A run in which less than half of this rate succeeds is inconclusive. */
    int baseRate() {
        return baseRate;
    }

    /** Whether this workload's history can be checked under these faults. A restore loses acknowledged writes. */
    public boolean suits(FaultGroup faults) {
        return faults != FaultGroup.RESTORE || this == SET || this == APPLICATION;
    }

    Workload make(WorkloadContext context) {
        return make.apply(context);
    }

    /** The name on the command line. */
    public String cliName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a name. Throws IllegalArgumentException with the list of valid names. */
    public static WorkloadKind of(String cliName) {
        return Arrays.stream(values())
                .filter(kind -> kind.cliName().equals(cliName))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("workload: " + cliName + " (expected: one of "
                        + Arrays.stream(values()).map(WorkloadKind::cliName).collect(Collectors.joining(", ")) + ")"));
    }
}
