package dev.store.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;

/**
 * Controls a library that is preloaded into a node ({@code LD_PRELOAD}) to shift its wall clock and to delay, block, fail or
 * skip its {@code fsync} calls. Each run compiles the library from {@code shim.c}.
 */
public final class Shim {
    private static final int HEADER_BYTES = 4096;
    /** One byte for each marker follows the header. */
    private static final int MARKERS = 4 << 20;

    private static final int OFFSET = 0;
    private static final int STROBE = 8;
    private static final int DELAY = 16;
    private static final int ERRORS = 24;
    private static final int LIE = 32;
    private static final int HANG = 40;
    private static final int SHIFTED = 48;
    private static final int DELAYED = 56;
    private static final int FAILED = 64;
    private static final int LIED = 72;

    private final Path library;
    private final Path control;
    private final MappedByteBuffer fields;

    private Shim(Path library, Path control, MappedByteBuffer fields) {
        this.library = library;
        this.control = control;
        this.fields = fields;
    }

    /** The reason why the shim is unavailable on this machine, or an empty string if it is available. */
    public static String unavailableReason() {
        return Shell.has("gcc") ? "" : "clock and fsync faults need gcc";
    }

    /** Compiles the library into a directory. */
    static Path build(Path directory) {
        Path source = directory.resolve("shim.c");
        Path library = directory.resolve("shim.so");
        try (InputStream resource = Shim.class.getResourceAsStream("shim.c")) {
            if (resource == null) {
                throw new HarnessException("shim.c is not on the class path");
            }
            Files.copy(resource, source);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + source, e);
        }
        Shell.run("gcc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
        return library;
    }

    /** Creates the control file for one node. */
    static Shim create(Path library, Path control) {
        try (FileChannel channel = FileChannel.open(
                control, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer fields = channel.map(FileChannel.MapMode.READ_WRITE, 0, HEADER_BYTES + MARKERS);
            fields.order(ByteOrder.nativeOrder());
            return new Shim(library, control, fields);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot map " + control, e);
        }
    }

    /** The environment variables that load the library into a node. */
    Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "STORE_JEPSEN_SHIM", control.toString());
    }

    /** Shifts the wall clock by this offset. */
    public void shiftClock(Duration by) {
        fields.putLong(STROBE, 0);
        fields.putLong(OFFSET, by.toNanos());
    }

    /** Makes the wall clock alternate between the true and the shifted time at this interval. */
    public void strobeClock(Duration by, Duration every) {
        fields.putLong(STROBE, every.toNanos());
        fields.putLong(OFFSET, by.toNanos());
    }

    /** Delays each sync by this duration. */
    public void slowSyncs(Duration by) {
        fields.putLong(DELAY, by.toNanos());
    }

    /** Blocks every sync until {@link #heal}. */
    public void hangSyncs() {
        fields.putLong(HANG, 1);
    }

    /** Makes this many of the next syncs fail with EIO. */
    public void failSyncs(int times) {
        fields.putLong(ERRORS, times);
    }

    /** Makes syncs report success without doing anything. */
    public void lieAboutSyncs(boolean lie) {
        fields.putLong(LIE, lie ? 1 : 0);
    }

    /** Removes all faults. */
    public void heal() {
        for (int field : new int[] {OFFSET, STROBE, DELAY, ERRORS, LIE, HANG}) {
            fields.putLong(field, 0);
        }
    }

    /** A value by which {@link #hasSynced} recognizes a write in the Raft log. */
    public static String marker(long number) {
        if (number >= MARKERS) {
            throw new HarnessException("marker " + number + " (expected: below " + MARKERS + "; use shorter runs)");
        }
        return "durable:" + number + ";";
    }

    /** Whether a sync of the node's Raft log that covered this {@link #marker} has succeeded. */
    public boolean hasSynced(long number) {
        return fields.get(HEADER_BYTES + Math.toIntExact(number)) != 0;
    }

    /** The number of clock reads that returned a shifted time. */
    public long shifted() {
        return fields.getLong(SHIFTED);
    }

    /** The number of delayed or blocked syncs. */
    public long delayed() {
        return fields.getLong(DELAYED);
    }

    /** The number of failed syncs. */
    public long failed() {
        return fields.getLong(FAILED);
    }

    /** The number of skipped syncs. */
    public long lied() {
        return fields.getLong(LIED);
    }
}
