package dev.store.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.cli.CommandRun;
import dev.store.cli.print.Columns;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a listing prints the same rows as a table and as JSON. */
class ListingTest {
    private record Disk(String name, long bytes, String note) {}

    private static final Columns<Disk> COLUMNS = new Columns<Disk>()
            .text("NAME", "name", Disk::name)
            .number("BYTES", "size_bytes", Disk::bytes)
            .onlyIf(disk -> disk.bytes() >= 0)
            .field((json, disk) -> json.field("small", disk.bytes() < 10))
            .cell("NOTE", Disk::note);

    private static final List<Disk> DISKS =
            List.of(new Disk("a", 5, "two\nlines"), new Disk("bc", 1234567, "\u001b[31mred"), new Disk("d", -1, ""));

    private static String printed(CommandRun run, boolean inJson, List<Disk> disks) throws IOException {
        Listing<Disk> listing = new Listing<>(run.context(), inJson, "disks", COLUMNS);
        listing.add(disks);
        listing.print("no disks", json -> json.field("more", false));
        return run.out();
    }

    @Test
    void aTableAndADocumentComeFromTheSameColumns() throws IOException {
        assertThat(printed(new CommandRun().with("STORE_TTY", "out"), false, DISKS))
                .isEqualTo("""
                        NAME     BYTES   NOTE
                        a            5   two lines
                        bc     1234567   \\x1b[31mred
                        d            -
                        """);
        assertThat(printed(new CommandRun(), true, DISKS.subList(0, 1)))
                .isEqualTo("{\"disks\":[{\"name\":\"a\",\"size_bytes\":5,\"small\":true}],\"more\":false}\n");
    }

    @Test
    void anEmptyListingPrintsANoteOrAnEmptyArray() throws IOException {
        CommandRun run = new CommandRun();

        assertThat(printed(run, false, List.of())).isEmpty();
        assertThat(run.err()).isEqualTo("store: no disks\n");
        assertThat(printed(new CommandRun(), true, List.of())).isEqualTo("{\"disks\":[],\"more\":false}\n");
    }
}
