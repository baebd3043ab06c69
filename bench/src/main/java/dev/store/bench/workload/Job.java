package dev.store.bench.workload;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A workload type with its size.
 *
 * @param type the workload type
 * @param count the number of clients, watchers, leases or keys, depending on the type
 * @param connections the number of connections, spread over the nodes
 */
public record Job(WorkloadType type, int count, int connections) {
    /**
     * The number of writers in the watch workloads. It is high because etcd catches up lagging watchers only ten times
     * per second. With few puts in flight, the benchmark would measure the wait for those rounds.
     */
    public static final int WATCH_WRITERS = 256;

    /** The number of writers in put workloads whose size counts watchers or keys. */
    public static final int WRITERS = 64;

    private static final Pattern TEXT = Pattern.compile("([a-z-]+)(?:@(\\d{1,8})(?:/(\\d{1,5}))?)?");

    public Job {
        if (count < 1 && type != WorkloadType.MEMORY) {
            throw new IllegalArgumentException(type.label() + ": " + count + " (expected: at least 1)");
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
        WorkloadType type = WorkloadType.of(parts.group(1));
        int usual = type.defaultSize() == 0 ? clients : type.defaultSize();
        int count = parts.group(2) == null ? usual : Integer.parseInt(parts.group(2));
        int most = type.sizeUnit() == WorkloadType.SizeUnit.CLIENTS ? Math.min(count, connections) : connections;
        return new Job(type, count, parts.group(3) == null ? Math.max(1, most) : Integer.parseInt(parts.group(3)));
    }

    /** Returns the number of logical clients, each with one operation in flight. */
    public int clients() {
        return switch (type) {
            case WATCH, WATCH_DELAY -> WATCH_WRITERS;
            case PUT_IDLE_WATCHES, PUT_KEYS -> WRITERS;
            case READ_PAGES, CONFIG_PUSH -> 1;
            default -> count;
        };
    }

    /** Returns the number of watches that are open during the job. */
    public int watchers() {
        return type.sizeUnit() == WorkloadType.SizeUnit.WATCHERS ? count : 0;
    }

    /** Returns a label such as "put, 64 clients / 8 connections". */
    public String label() {
        String number = count + " " + (count == 1 ? singular() : type.sizeUnit().plural());
        if (type.stage() == Stage.EVENT) {
            return type.sizeUnit() == WorkloadType.SizeUnit.CLIENTS ? type.label() : type.label() + ", " + number;
        }
        return type.label() + ", " + number + " / " + connections + (connections == 1 ? " connection" : " connections");
    }

    private String singular() {
        String word = type.sizeUnit().plural();
        return word.substring(0, word.length() - 1);
    }
}
