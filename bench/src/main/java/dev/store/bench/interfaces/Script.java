package dev.store.bench.interfaces;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The requests that are timed together, such as a registration and its removal. A resource has one script in each paragraph: its name, and
 * then lines of the form {@code METHOD PATH [BODY]}. {@link DataSet#fill} lists the variables.
 */
record Script(String name, List<Step> steps) {
    record Step(String method, String path, String body) {}

    static List<Script> of(String api) {
        try {
            String text =
                    Resources.toString(Resources.getResource("interfaces/" + api + ".txt"), StandardCharsets.UTF_8);
            return Stream.of(text.strip().split("\n\n", -1)).map(Script::parse).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Script parse(String paragraph) {
        List<String> lines = paragraph.lines().toList();
        return new Script(
                lines.getFirst(),
                lines.stream()
                        .skip(1)
                        .map(line -> line.split(" ", 3))
                        .map(words -> new Step(words[0], words[1], words.length > 2 ? words[2] : ""))
                        .toList());
    }
}
