package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.migration.Tally.Finding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One comparison of the whole source with a loaded {@link Mirror}. It can also remove the differences that it finds. */
final class Pass implements Source.Sink {
    private final Mirror mirror;
    private final boolean writes;
    private final LongConsumer progress;
    private final Tally tally = new Tally();
    private final Set<ByteString> unseen;
    private final Map<ByteString, Long> sequences = new HashMap<>();
    private long keyBytes;
    private boolean sawData;

    Pass(Mirror mirror, boolean writes, LongConsumer progress) {
        this.mirror = mirror;
        this.writes = writes;
        this.progress = progress;
        this.unseen = new HashSet<>(mirror.keys());
    }

    /** Scans the source. The check can fail the pass before it deletes anything. */
    Tally run(Source source, Consumer<Tally> check) {
        source.scan(this);
        check.accept(tally);
        if (writes && !sawData && !unseen.isEmpty()) {
            throw new LocalFailure(
                    "MIGRATION_CONFLICT",
                    "the source has no data any more, or hides it from this credential",
                    "The copy in Store was kept. Delete it yourself if it is no longer needed.",
                    ExitCode.CONFLICT);
        }
        // In descending order, a znode's children precede it.
        unseen.stream()
                .sorted(ByteString.unsignedLexicographicalComparator().reversed())
                .forEachOrdered(key -> differs(Finding.EXTRA, key, null));
        if (writes) {
            mirror.settle();
        }
        return tally;
    }

    /** The sequence counters that are higher in the source. */
    Map<ByteString, Long> sequences() {
        return sequences;
    }

    @Override
    public void put(Entry entry) {
        unseen.remove(entry.key());
        tally.entries++;
        tally.bytes += entry.bytes();
        keyBytes += entry.key().size();
        Mirror.requireHeap(tally.entries, keyBytes);
        sawData = sawData || mirror.fingerprint(entry).valueHash() != 0;
        Fingerprint stored = mirror.get(entry.key());
        if (stored == null) {
            differs(Finding.MISSING, entry.key(), entry);
        } else if (!stored.hasContentOf(mirror.fingerprint(entry))) {
            differs(Finding.DIFFERENT, entry.key(), entry);
        }
        if (entry.sequence() > (stored == null ? 0 : stored.sequence())) {
            tally.add(Finding.SEQUENCE, entry.key(), "");
            sequences.put(entry.key(), entry.sequence());
        }
        progress.accept(tally.entries);
    }

    private void differs(Finding finding, ByteString key, @Nullable Entry entry) {
        tally.add(finding, key, "");
        if (writes) {
            mirror.write(key, entry);
        }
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
