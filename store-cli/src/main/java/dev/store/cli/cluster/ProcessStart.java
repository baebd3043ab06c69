package dev.store.cli.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the start time of a process in clock ticks since boot. Linux derives the wall-clock start time from the current
 * clock, so that value changes when the clock is set, for example after a virtual machine resumes.
 */
final class ProcessStart {
    /** The index of the starttime field in /proc/PID/stat, counted from the field after the program name. */
    private static final int START_TICKS = 19;

    private ProcessStart() {}

    /** Returns the start ticks and the boot id, or an empty string if the system does not provide them. */
    static String of(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            // The program name may contain spaces and parentheses.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
            return fields.length > START_TICKS ? fields[START_TICKS] + " " + boot.strip() : "";
        } catch (IOException e) {
            return "";
        }
    }
}
