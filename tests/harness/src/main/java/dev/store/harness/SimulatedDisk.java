package dev.store.harness;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The simulated disk of one node: an ext4 file system in an image file.
 *
 * <p>A power loss is simulated by copying the image and mounting the copy. The file system does not commit its journal
 * by itself for five minutes ({@code commit=300}), so the copy lacks all data that was not synced.
 */
public final class SimulatedDisk implements AutoCloseable {
    private static final int MIB = 1024 * 1024;
    private static final int CANARY_BYTES = 4096;

    private final Path directory;
    private final Path mount;
    private Path image;
    private int losses;
    private boolean mounted;

    private SimulatedDisk(Path directory, Path mount) {
        this.directory = directory;
        this.mount = mount;
        this.image = directory.resolve("disk-0.img");
    }

    /** The reason why simulated disks are unavailable on this machine, or an empty string if they are available. */
    public static String unavailableReason() {
        if (!Shell.isRoot()) {
            return "simulated disks need root";
        }
        return Shell.has("mkfs.ext4") ? "" : "simulated disks need mkfs.ext4 (package e2fsprogs)";
    }

    /** Creates and mounts a file system of this size. */
    static SimulatedDisk create(Path directory, Path mount, int sizeMib) {
        SimulatedDisk disk = new SimulatedDisk(directory, mount);
        try {
            Files.createDirectories(mount);
            try (RandomAccessFile file = new RandomAccessFile(disk.image.toFile(), "rw")) {
                file.setLength((long) sizeMib * MIB);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + disk.image, e);
        }
        Shell.run(
                "mkfs.ext4",
                "-q",
                "-F",
                "-m",
                "0",
                "-E",
                "lazy_itable_init=0,lazy_journal_init=0",
                disk.image.toString());
        disk.mount();
        return disk;
    }

    /**
     * Simulates a power loss, which discards unsynced data. The node's process must have exited.
     *
     * @return evidence that the fault took effect: of two files written just before, only the synced one survived
     * @throws HarnessException if the synced file was lost or the unsynced file survived
     */
    String losePower() {
        Path synced = mount.resolve("canary-synced");
        Path unsynced = mount.resolve("canary-unsynced-" + losses);
        write(synced, true);
        write(unsynced, false);
        Path after = directory.resolve("disk-" + ++losses + ".img");
        Shell.run("cp", "--sparse=always", image.toString(), after.toString());
        unmount();
        try {
            Files.delete(image);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + image, e);
        }
        image = after;
        mount();
        try {
            boolean kept = Files.exists(synced) && Files.size(synced) == CANARY_BYTES;
            boolean lost = !Files.exists(unsynced) || Files.size(unsynced) == 0;
            if (!kept || !lost) {
                throw new HarnessException("the simulated power loss did not work: the synced file is "
                        + (kept ? "there" : "gone") + ", the unsynced file is " + (lost ? "gone" : "there"));
            }
            Files.delete(synced);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot check " + synced, e);
        }
        return "an unsynced file was lost and a synced file survived";
    }

    /** Fills the disk completely. {@link #free} deletes the filler file. */
    public void fill() {
        Path filler = mount.resolve("filler");
        ByteBuffer block = ByteBuffer.allocateDirect(MIB);
        try (FileChannel channel = FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (true) {
                block.clear();
                int _ = channel.write(block);
            }
        } catch (IOException e) {
            if (mount.toFile().getUsableSpace() > MIB) {
                throw new UncheckedIOException("cannot fill " + mount, e);
            }
        }
    }

    /** Fills the disk until only this many bytes are free. {@link #free} deletes the filler file. */
    public void fillUntilFree(long bytes) {
        Shell.run(
                "fallocate",
                "--length",
                Long.toString(freeBytes() - bytes),
                mount.resolve("filler").toString());
    }

    /** Deletes the filler file. */
    public void free() {
        try {
            Files.deleteIfExists(mount.resolve("filler"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the filler file in " + mount, e);
        }
    }

    public long freeBytes() {
        return mount.toFile().getUsableSpace();
    }

    @Override
    public void close() {
        if (mounted) {
            unmount();
        }
    }

    private void mount() {
        Shell.run("mount", "-o", "loop,commit=300,noatime", image.toString(), mount.toString());
        mounted = true;
    }

    private void unmount() {
        if (!Shell.succeeds("umount", mount.toString())) {
            Shell.run("umount", "-l", mount.toString());
        }
        mounted = false;
    }

    private static void write(Path file, boolean sync) {
        ByteBuffer bytes = ByteBuffer.allocate(CANARY_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                int _ = channel.write(bytes);
            }
            if (sync) {
                channel.force(true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
