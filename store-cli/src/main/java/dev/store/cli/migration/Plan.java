package dev.store.cli.migration;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link Pass} with Store's verdict on its changes. It keeps a few changes, so that copying them needs no second scan. */
final class Plan {
    private static final int KEPT_BYTES = 16 * 1024 * 1024;
    private static final int CHANGE_BYTES = 400;

    /** The position of the source before the scan. */
    final Source.Position position;

    final Pass pass;
    final @Nullable CatalogPlan catalog;

    /** Why Store would refuse the changes; null if it would not. */
    final @Nullable RuntimeException refusal;

    private final List<Target.Change> puts = new ArrayList<>();
    private long bytes;

    /** Scans the source. */
    Plan(Source source, Mirror mirror, Pass pass, Report report) {
        this.position = source.position();
        this.pass = pass;
        Preflight preflight = mirror.preflight(position.revision());
        pass.run(source, change -> {
            preflight.add(change);
            bytes += CHANGE_BYTES + change.bytes();
            if (bytes <= KEPT_BYTES) {
                puts.add(change);
            }
        });
        pass.extra.forEach(key -> preflight.add(new Target.Change(key, mirror.get(key), null)));
        CatalogMigration services = source.catalog();
        this.catalog = services == null ? null : services.plan(preflight, report.progress("reading the catalog", 0));
        pass.tally.catalog = catalog == null ? null : catalog.tally;
        if (pass.tally.withCatalog(Tally::differences) > 0) {
            preflight.attempt(mirror::requireWritable);
        }
        this.refusal = preflight.finish();
    }

    /** The entries to write, in order; null if there are too many to keep. */
    @Nullable
    List<Target.Change> puts() {
        return bytes <= KEPT_BYTES ? puts : null;
    }
}
