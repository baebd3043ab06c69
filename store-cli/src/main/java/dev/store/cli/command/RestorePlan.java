package dev.store.cli.command;

import dev.store.cli.print.Json;
import java.io.IOException;

/** The writes that return one kind of data to its state in a backup. Each method prints text, or adds fields to a JSON document. */
public interface RestorePlan {

    /** Whether the backup has data for each selected group or prefix. */
    boolean hasSource();

    /** Whether there is nothing to write. */
    boolean isEmpty();

    void show(Json document) throws IOException;

    /** Makes the writes. It never replaces a change that was made after the comparison. */
    void write(Json document) throws IOException;
}
