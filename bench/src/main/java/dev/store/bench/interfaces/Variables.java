package dev.store.bench.interfaces;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Fills in the variables of one run of a script.
 *
 * <ul>
 *   <li>{@code $service} and one {@code $instance} of it on its {@code $node}, a {@code $key}, and an {@code $entry} in its {@code $group},
 *       all drawn from the data;
 *   <li>{@code $client}, the client's number, and {@code $run}, a number that no other run has;
 *   <li><code>${FIELD}</code>, the value of a JSON field in the last response that has it;
 *   <li>{@code base64(TEXT)}, after the others.
 * </ul>
 */
final class Variables {
    private static final Pattern VARIABLE =
            Pattern.compile("\\$(?:(service|instance|node|key|entry|group|client|run)\\b|\\{(\\w+)})");
    private static final Pattern BASE64 = Pattern.compile("base64\\(([^)]*)\\)");
    private static final AtomicLong RUNS = new AtomicLong(1_000_000);

    private final int instance;
    private final int key;
    private final int entry;
    private final int client;
    private final long run = RUNS.incrementAndGet();
    private final List<Transport.Reply> replies = new ArrayList<>();

    Variables(DataSet data, RandomGenerator random, int client) {
        this.instance = random.nextInt(data.instances());
        this.key = random.nextInt(data.keys());
        this.entry = random.nextInt(data.entries());
        this.client = client;
    }

    void add(Transport.Reply reply) {
        replies.add(reply);
    }

    Script.Step fill(Script.Step step) {
        return new Script.Step(step.method(), fill(step.path()), fill(step.body()));
    }

    private String fill(String template) {
        String text = template.indexOf('$') < 0
                ? template
                : VARIABLE.matcher(template).replaceAll(this::value);
        return text.contains("base64(") ? BASE64.matcher(text).replaceAll(call -> base64(call.group(1))) : text;
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private String value(MatchResult variable) {
        if (variable.group(2) != null) {
            return received(variable.group(2));
        }
        return switch (variable.group(1)) {
            case "service" -> DataSet.service(instance);
            case "instance" -> "instance-" + instance;
            case "node" -> DataSet.node(instance);
            case "key" -> DataSet.key(key);
            case "entry" -> DataSet.entry(entry);
            case "group" -> DataSet.group(entry);
            case "client" -> Integer.toString(client);
            default -> Long.toString(run);
        };
    }

    private String received(String field) {
        Pattern value = Pattern.compile("\"" + field + "\":\\s*\"?([\\w+/=-]+)");
        return replies.reversed().stream()
                .flatMap(reply -> value.matcher(reply.text().get()).results().limit(1))
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no response has the field " + field));
    }
}
