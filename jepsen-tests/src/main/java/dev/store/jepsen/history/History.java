package dev.store.jepsen.history;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A Jepsen history: the invocations and completions of all operations of a run, in real-time order.
 *
 * @param ops the events, ordered by index
 */
public record History(List<Op> ops) {
    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .serializeNulls()
            .registerTypeAdapter(
                    Keyword.class, (JsonSerializer<Keyword>) (keyword, type, json) -> new JsonPrimitive(keyword.name()))
            .create();

    public History {
        ops = List.copyOf(ops);
    }

    /** The operations, in order of invocation. */
    public List<Operation> calls() {
        Map<Long, Op> open = new HashMap<>();
        List<Operation> calls = new ArrayList<>();
        Map<Long, Integer> places = new HashMap<>();
        for (Op op : ops) {
            if (op.type() == OpType.INVOKE) {
                if (open.put(op.process(), op) != null) {
                    throw new IllegalArgumentException(
                            "process " + op.process() + " invokes two concurrent operations at index " + op.index());
                }
                places.put(op.process(), calls.size());
                calls.add(new Operation(op, null));
            } else {
                Op begin = open.remove(op.process());
                Integer place = places.get(op.process());
                if (begin == null || place == null) {
                    throw new IllegalArgumentException("process " + op.process()
                            + " completes an operation that it did not invoke at index " + op.index());
                }
                calls.set(place, new Operation(begin, op));
            }
        }
        return calls;
    }

    /** The operations with one of these functions, in order of invocation. */
    public List<Operation> calls(String... fs) {
        List<String> wanted = List.of(fs);
        return calls().stream().filter(call -> wanted.contains(call.f())).toList();
    }

    /** The number of operations with this outcome. */
    public long count(OpType outcome) {
        return calls().stream().filter(call -> call.outcome() == outcome).count();
    }

    /** Writes {@code history.edn} and {@code history.json} into a directory, each with one event per line. */
    public void writeTo(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.write(
                    directory.resolve("history.edn"),
                    ops.stream().map(op -> Edn.write(op.toMap())).toList());
            Files.write(
                    directory.resolve("history.json"),
                    ops.stream().map(op -> GSON.toJson(op.toMap())).toList());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history to " + directory, e);
        }
    }

    /** Reads a {@code history.edn}. */
    public static History read(Path edn) {
        try {
            List<Op> ops = new ArrayList<>();
            for (String line : Files.readAllLines(edn)) {
                if (!line.isBlank()) {
                    if (!(Edn.read(line) instanceof Map<?, ?> map)) {
                        throw new IllegalArgumentException(edn + ": " + line + " (expected: one map per line)");
                    }
                    ops.add(Op.ofMap(map));
                }
            }
            return new History(ops);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the history " + edn, e);
        }
    }
}
