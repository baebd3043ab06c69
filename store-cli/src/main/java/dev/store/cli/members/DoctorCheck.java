package dev.store.cli.members;

import dev.store.cli.print.Text;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The checks of {@code store doctor}, each with the notes of {@code store status} that belong to it. */
enum DoctorCheck {
    HEALTH("", "Read the member's log, and see docs/operations/troubleshooting.md."),
    FAILURE_TOLERANCE("^if one member fails|is being replaced", "Do not stop a member until this is resolved."),
    DISK("^disk", "Give the data directory its own local SSD, with twice the size of the data plus 2 GiB."),
    CLOCKS("^clock:", "Synchronize the clocks with NTP."),
    CERTIFICATES(
            "^(certificate of|tls\\.|proxies keep)", "Set up or renew the certificates as in docs/operations/tls.md."),
    ACCESS(
            "^(every reader can abort|the keys of identity provider)",
            "Correct the access configuration as in docs/operations/security.md."),
    BACKUPS("^backup:", "Correct the cause, and then run `store backup verify`."),
    MEMORY("^memory for", "Raise the heap on all members, or delete data that is no longer needed."),
    SETTINGS("^this member cannot serve secret", "Give all members the same secrets.key-file."),
    UPGRADE(
            "^feature level:",
            "Once you need no rollback, remove cluster.max-feature-level and restart the members one at a time."),
    REGIONS(
            "^the (copy from region|link to|cluster has links)",
            "See `store region status` and docs/operations/regions.md. Correct a link's files on the member that reports them, if one does."),
    STORED_DATA(
            "would be refused now",
            "Correct the entry or add the consent before you publish or export it again."
                    + " To stop its routes, give the target's policy a consent.from that does not list it.");

    private final Pattern notes;
    private final String advice;

    DoctorCheck(String notes, String advice) {
        this.notes = Pattern.compile(notes);
        this.advice = advice;
    }

    /** The last check that matches a note. Health matches all notes, and a note on stored data can quote any text. */
    static DoctorCheck ofNote(String note) {
        return Arrays.stream(values())
                .filter(check -> check.notes.matcher(note).find())
                .reduce(HEALTH, (earlier, later) -> later);
    }

    static DoctorCheck parse(String label) {
        List<String> labels = Arrays.stream(values()).map(DoctorCheck::label).toList();
        if (!labels.contains(label)) {
            throw new IllegalArgumentException("--skip: \"" + Text.escapeControls(label) + "\" (expected: one of "
                    + String.join(", ", labels) + ")");
        }
        return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** What to do about most of its notes. */
    String advice() {
        return advice;
    }

    /** What to do about this note. */
    String advice(String note) {
        if (this == STORED_DATA && note.contains(" in consent.from of ")) {
            return "Store has stopped the routes to that service, so a gateway may respond with 503."
                    + " Remove them, or ask the service's owner for consent.";
        }
        return advice;
    }
}
