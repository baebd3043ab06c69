package dev.store.bench.work;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A workload type with its size.
 *
 * @param work the workload type
 * @param count the number of clients, watchers, leases or keys, depending on the type
 * @param connections the number of connections, spread over the nodes
 */
public record Job(Work work, int count, int connections) {
    /**
     * The number of writers in the watch workloads. It is high because etcd catches up lagging watchers only ten times
     * per second. With few puts in flight, the benchmark would measure the wait for those rounds.
     */
    public static final int WATCHED_PUTTERS = 256;

    /** The number of writers in put workloads whose size counts watchers or keys. */
    public static final int PUTTERS = 64;

    private static final Pattern TEXT = Pattern.compile("([a-z-]+)(?:@(\\d{1,8})(?:/(\\d{1,5}))?)?");

    public Job {
        if (count < 1 && work != Work.MEMORY) {
            throw new IllegalArgumentException(work.label() + ": " + count + " (expected: at least 1)");
        }
        if (connections < 1) {
            throw new IllegalArgumentException("connections: " + connections + " (expected: at least 1)");
        }
    }

    /**
     * Parses a job such as {@code put}, {@code put@64} or {@code put@1000/100}. The other arguments are the defaults.
     */
    public static Job of(String text, int clients, int connections) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "workload: \"" + text + "\" (expected: a name, or NAME@NUMBER, or NAME@NUMBER/CONNECTIONS)");
        }
        Work work = Work.of(parts.group(1));
        int usual = work.usual() == 0 ? clients : work.usual();
        int count = parts.group(2) == null ? usual : Integer.parseInt(parts.group(2));
        int most = work.counts() == Work.Counts.CLIENTS ? Math.min(count, connections) : connections;
        return new Job(work, count, parts.group(3) == null ? Math.max(1, most) : Integer.parseInt(parts.group(3)));
    }

    /** Returns the number of logical clients, each with one operation in flight. */
    public int clients() {
        return switch (work) {
            case WATCH, WATCH_DELAY -> WATCHED_PUTTERS;
            case PUT_IDLE_WATCHES, PUT_KEYS -> PUTTERS;
            case READ_PAGES, CONFIG_PUSH -> 1;
            default -> count;
        };
    }

    /** Returns the number of watches that are open during the job. */
    public int watchers() {
        return work.counts() == Work.Counts.WATCHERS ? count : 0;
    }

    /** Returns a label such as "put, 64 clients / 8 connections". */
    public String label() {
        String number = count + " " + (count == 1 ? singular() : work.counts().word());
        if (work.stage() == Stage.EVENT) {
            return work.counts() == Work.Counts.CLIENTS ? work.label() : work.label() + ", " + number;
        }
        return work.label() + ", " + number + " / " + connections + (connections == 1 ? " connection" : " connections");
    }

    private String singular() {
        String word = work.counts().word();
        return word.substring(0, word.length() - 1);
    }
}
