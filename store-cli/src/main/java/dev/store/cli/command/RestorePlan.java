package dev.store.cli.command;

import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;

/** The writes that return one kind of data to its state in a backup. Each method prints text, or adds fields to a JSON document. */
public interface RestorePlan {

    /** Whether the backup has data for each selected group, prefix, service or subtree. */
    boolean hasSource();

    /** Whether there is nothing to write. */
    boolean isEmpty();

    /** Names the selected data that differs from the backup but is not restored, each with the reason. The writes can add to it. */
    List<String> leftOut();

    /** Fails if the writes would be refused. It runs before any plan writes. */
    default void check() {}

    void show(Json document) throws IOException;

    /** Makes the writes. It never replaces a change that was made after the comparison. */
    void write(Json document) throws IOException;
}
