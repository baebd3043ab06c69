package dev.store.bench.interfaces;

import java.util.HexFormat;
import java.util.Random;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The seeded data of one size. At scale 1, there are 100 services of 20 instances and one of 100, on 200 nodes, 1,000 keys of varied length in
 * ten directories, and 100 applications. Instance {@code i} belongs to the service {@code i / 20}, and one in a hundred is critical.
 */
record DataSet(int scale) {
    static final int INSTANCES_PER_SERVICE = 20;

    private static final Pattern VARIABLE = Pattern.compile("\\$(service|instance|node|key|client|id)\\b");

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

    /**
     * Returns what fills in the variables of one run of a script: a random {@code $service} with one {@code $instance} of it, a {@code $node}
     * and a {@code $key}; the number of the {@code $client}; and the {@code $id} that the script has last received.
     */
    BinaryOperator<String> fill(RandomGenerator random, int client) {
        int instance = random.nextInt(instances());
        int key = random.nextInt(keys());
        return (template, id) -> VARIABLE.matcher(template).replaceAll(variable -> switch (variable.group(1)) {
            case "service" -> "service-" + instance / INSTANCES_PER_SERVICE;
            case "instance" -> "instance-" + instance;
            case "node" -> node(instance);
            case "key" -> key(key);
            case "client" -> Integer.toString(client);
            default -> id;
        });
    }
}
