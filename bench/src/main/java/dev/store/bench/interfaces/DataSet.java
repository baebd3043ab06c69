package dev.store.bench.interfaces;

import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The seeded data of one size. At scale 1, there are 100 services of 20 instances and one of 100, on 200 nodes, 1,000 keys of varied length in
 * ten directories, 100 applications, and 500 configuration entries in groups of 50. Instance {@code i} belongs to the service {@code i / 20}, and one in a hundred is critical.
 */
record DataSet(int scale) {
    static final int INSTANCES_PER_SERVICE = 20;

    int services() {
        return 100 * scale;
    }

    int instances() {
        return INSTANCES_PER_SERVICE * services();
    }

    int largeService() {
        return 100 * scale;
    }

    int keys() {
        return 1_000 * scale;
    }

    int entries() {
        return 500 * scale;
    }

    /** The operators' changes of 30 days. */
    int changes() {
        return 3_000 * scale;
    }

    static String service(int instance) {
        return "service-" + instance / INSTANCES_PER_SERVICE;
    }

    static String group(int entry) {
        return "group-" + entry / 50;
    }

    static String entry(int number) {
        return "entry-" + number + ".yaml";
    }

    /** YAML with about 300 bytes in each section. */
    static String yaml(int seed, int sections) {
        return IntStream.range(0, sections)
                .mapToObj(i -> "section%d:\n  port: %d\n  text: 'v%s'\n".formatted(i, 8_000 + i, value(31 * seed + i)))
                .collect(Collectors.joining());
    }

    /** An instance, and the number that its node, port and labels are derived from. */
    record Member(String service, String id, int number) {}

    /** The instances that smaller data lacks. */
    List<Member> instancesAfter(DataSet before) {
        return Stream.concat(
                        IntStream.range(before.instances(), instances())
                                .mapToObj(i -> new Member(service(i), "instance-" + i, i)),
                        IntStream.range(before.largeService(), largeService())
                                .mapToObj(i -> new Member("large", "large-" + i, 20 * i + i % 20)))
                .toList();
    }

    /** The numbers of the keys that smaller data lacks. */
    IntStream keysAfter(DataSet before) {
        return IntStream.range(before.keys(), keys());
    }

    /** A node keeps its ten instances when the data grows. */
    static String node(int instance) {
        return "node-" + (instance / 2_000 * 200 + instance % 200);
    }

    static String address(int instance) {
        int node = instance / 2_000 * 200 + instance % 200;
        return "10.0." + node / 250 + "." + (1 + node % 250);
    }

    static String key(int number) {
        return "app/d" + number % 10 + "/k" + number;
    }

    /** Text whose length depends only on the number, and averages about 256 characters. */
    static String value(int number) {
        Random random = new Random(number);
        byte[] bytes = new byte[4 + random.nextInt(250)];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
