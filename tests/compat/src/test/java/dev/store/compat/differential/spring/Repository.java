package dev.store.compat.differential.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A set of configuration files: a git branch for the Config Server, and a group for Store.
 *
 * @param requests what clients ask for, each as {@code APPLICATION/PROFILES}
 */
record Repository(String label, Map<String, String> files, List<String> requests) {
    private static final Path SCENARIOS = Path.of("src/test/resources/differential/spring/repositories.txt");

    static Repository of(String label, Map<String, String> files) {
        return new Repository(label, files, List.of());
    }

    /** Reads the scenarios, whose file describes its format. */
    static List<Repository> scenarios() {
        String text;
        try {
            text = Files.readString(SCENARIOS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Repository> repositories = new ArrayList<>();
        List<String> sections = List.of(text.split("(?m)^==== ", -1));
        for (String section : sections.subList(1, sections.size())) {
            List<String> parts = List.of(section.split("(?m)^== ", -1));
            List<String> head = List.of(parts.get(0).strip().split(" ", -1));
            Map<String, String> files = new LinkedHashMap<>();
            parts.subList(1, parts.size()).forEach(part -> addFile(files, part));
            repositories.add(new Repository(head.get(0), files, head.subList(1, head.size())));
        }
        return repositories;
    }

    private static void addFile(Map<String, String> files, String part) {
        int feed = part.indexOf('\n');
        List<String> head = List.of(part.substring(0, feed).split(" ", -1));
        String content = part.substring(feed + 1).replace("<SPACE>", " ").replace("<TAB>", "\t");
        content = head.contains("unterminated") ? content.stripTrailing() : content;
        content = head.contains("crlf") ? content.replace("\n", "\r\n") : content;
        files.put(head.get(0), head.contains("bom") ? "\uFEFF" + content : content);
    }

    @Override
    public String toString() {
        return label;
    }
}
