package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.Tally.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One comparison of the whole source with a loaded {@link Mirror}. It writes nothing itself. */
final class Pass implements Source.Sink {
    final Tally tally = new Tally();

    /** The leases of the source's keys, by id. */
    final Map<Long, Expiry> leases = new HashMap<>();

    /** The keys that only the copy has. A znode's children precede it. */
    List<ByteString> extra = List.of();

    /** The source's entries that an empty source lacks, and the durable ones among them. */
    long data;

    long durable;

    /** The copies whose entry still exists, and the durable ones whose entry was deleted and created again. */
    long surviving;

    long recreated;

    /** Whether anything differs besides entries that come and go by themselves. */
    boolean differsWithoutExpiry;

    /** The long leases that an earlier run has copied, each with a key that Store no longer has. */
    final Map<Expiry, ByteString> vanished = new HashMap<>();

    /** The first entry that cannot have developed from its copy. */
    @Nullable
    ByteString diverged;

    private final Mirror mirror;
    private final boolean contentOnly;
    private final LongConsumer progress;
    private Set<ByteString> unseen;
    private Consumer<Target.Change> puts = change -> {};
    private long keyBytes;

    Pass(Mirror mirror, boolean contentOnly, LongConsumer progress) {
        this.mirror = mirror;
        this.contentOnly = contentOnly;
        this.progress = progress;
        this.unseen = new HashSet<>(mirror.keys());
    }

    /** Scans the source, and passes on each entry that is missing or different in the copy. */
    void run(Source source, Consumer<Target.Change> receiver) {
        puts = receiver;
        source.scan(this);
        extra = unseen.stream()
                .sorted(ByteString.unsignedLexicographicalComparator().reversed())
                .toList();
        unseen = Set.of();
        tally.addDeleted(extra);
        differsWithoutExpiry |= !extra.stream().allMatch(key -> isLeasedOrMissing(mirror.get(key)));
    }

    @Override
    public void put(Entry read) {
        Fingerprint stored = mirror.get(read.key());
        Entry entry = withKnownType(read, stored);
        Fingerprint wanted = mirror.fingerprint(entry);
        count(entry, wanted);
        if (stored != null && (!stored.isBuiltIn() || mirror.keys().size() > 1)) {
            compareHistory(entry.key(), stored, wanted);
        }
        if (stored == null || !(contentOnly ? stored.hasContentOf(wanted) : stored.isSameAs(wanted))) {
            tally.add(stored == null ? Finding.MISSING : Finding.DIFFERENT, entry.key(), "");
            differsWithoutExpiry |= !isDueToExpiry(stored, wanted);
            Expiry expiry = entry.expiry();
            if (stored == null
                    && expiry != null
                    && expiry.isLongLease()
                    && entry.metadata().created() <= mirror.origin().complete()) {
                vanished.putIfAbsent(expiry, entry.key());
            }
            puts.accept(new Target.Change(entry.key(), stored, entry));
        }
        if (!contentOnly
                && entry.metadata().znode().sequence()
                        > (stored == null ? 0 : stored.metadata().znode().sequence())) {
            tally.add(Finding.SEQUENCE, entry.key(), "");
        }
        progress.accept(tally.entries);
    }

    /** A znode keeps the type that an earlier run was told. */
    private static Entry withKnownType(Entry entry, @Nullable Fingerprint stored) {
        return stored != null
                        && entry.expiry() == null
                        && Expiry.leaseOf(stored.expiry()) == 0
                        && stored.metadata().created() == entry.metadata().created()
                ? entry.with(stored.expiry())
                : entry;
    }

    private void count(Entry entry, Fingerprint wanted) {
        unseen.remove(entry.key());
        tally.entries++;
        tally.bytes += entry.bytes();
        keyBytes += entry.key().size();
        Mirror.requireHeap(tally.entries + leases.size(), keyBytes);
        data += wanted.isBuiltIn() ? 0 : 1;
        durable += wanted.isDurable() ? 1 : 0;
        Expiry expiry = entry.expiry();
        if (expiry != null && expiry.leaseId() != 0) {
            leases.put(expiry.leaseId(), expiry);
        }
    }

    private void compareHistory(ByteString key, Fingerprint stored, Fingerprint wanted) {
        EntryMetadata before = stored.metadata();
        EntryMetadata now = wanted.metadata();
        // Of a copy without the source's revisions, only the counter says something.
        boolean follows = now.znode().sequence() >= before.znode().sequence();
        if (mirror.origin().exact()) {
            follows = now.canFollow(before)
                    && (now.modified() != before.modified() || stored.valueHash() == wanted.valueHash());
            // Every ZooKeeper has a root with the zxid 0.
            surviving += now.created() == before.created() && now.created() != 0 ? 1 : 0;
            recreated += now.created() != before.created() && stored.isDurable() ? 1 : 0;
        }
        if (!follows && diverged == null) {
            diverged = key;
        }
    }

    /** A container without its ephemeral children expires only in Store, which also raises the pzxid of its parent. */
    static boolean isDueToExpiry(@Nullable Fingerprint stored, Fingerprint wanted) {
        if (stored == null) {
            return wanted.expiry() != null;
        }
        return (isLeasedOrMissing(stored) && isLeasedOrMissing(wanted))
                || (stored.hasContentOf(wanted) && stored.metadata().hasOnlyLostChildrenSince(wanted.metadata()));
    }

    private static boolean isLeasedOrMissing(@Nullable Fingerprint entry) {
        return entry == null || Expiry.leaseOf(entry.expiry()) != 0;
    }

    @Override
    public void locked(ByteString key) {
        tally.add(Finding.LOCKED, key, "");
    }

    @Override
    public void lostLease(ByteString key, String reason) {
        tally.add(Finding.LOST_LEASE, key, reason);
    }

    @Override
    public void ephemeral(ByteString key) {
        tally.add(Finding.EPHEMERAL, key, "");
    }

    /** ZooKeeper accepts any password, so a typing error would otherwise delete the copies of protected znodes. */
    @Override
    public void hidden(ByteString key, String reason) {
        if (mirror.get(key) != null) {
            throw new LocalFailure(
                    "PERMISSION_DENIED",
                    "cannot compare " + Report.printable(key) + " with its copy: " + reason,
                    "The copy in Store was kept. Check --source-credential.",
                    ExitCode.DENIED);
        }
        omit(key, reason);
    }

    @Override
    public void omit(ByteString key, String reason) {
        tally.add(Finding.OMITTED, key, reason);
    }
}
