package dev.store.server.node.console.openapi;

import com.google.protobuf.Descriptors.GenericDescriptor;
import dev.store.server.node.console.api.ApiMethods;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the comments of proto declarations. Generated descriptors have none, so they are read from the proto files in
 * the API's jar. Those files have one declaration per line, below its {@code //} comment.
 */
final class ProtoComments {
    private static final Pattern BLOCK = Pattern.compile("(message|enum|service|oneof) (\\w+) \\{(.*)");
    private static final Pattern MEMBER = Pattern.compile("rpc (\\w+)\\(|(\\w+) = -?\\d");

    /** The comments of each file that has been read, by the full name of the declaration. */
    private final Map<String, Map<String, String>> files = new HashMap<>();

    /** Returns the comment of a declaration, or the empty string. */
    String of(GenericDescriptor declaration) {
        return files.computeIfAbsent(declaration.getFile().getName(), ProtoComments::read)
                .getOrDefault(declaration.getFullName(), "");
    }

    private static Map<String, String> read(String file) {
        try (InputStream source = ProtoComments.class.getResourceAsStream("/" + file)) {
            return source == null ? Map.of() : parse(new String(source.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> parse(String source) {
        Map<String, String> comments = new HashMap<>();
        Deque<String> scopes = new ArrayDeque<>(List.of(ApiMethods.PROTO_PACKAGE));
        StringBuilder comment = new StringBuilder();
        for (String line : source.lines().map(String::strip).toList()) {
            if (line.startsWith("//")) {
                comment.append(line.substring(2).strip()).append('\n');
                continue;
            }
            Matcher block = BLOCK.matcher(line);
            Matcher member = MEMBER.matcher(line);
            String scope = scopes.element();
            if (block.matches()) {
                comments.put(scope + block.group(2), comment.toString().strip());
                if (!block.group(3).contains("}")) {
                    // The fields of a oneof belong to its message.
                    scopes.push(block.group(1).equals("oneof") ? scope : scope + block.group(2) + ".");
                }
            } else if (member.find()) {
                String name = Objects.requireNonNullElse(member.group(1), member.group(2));
                comments.put(scope + name, comment.toString().strip());
            } else if (line.startsWith("}") && scopes.size() > 1) {
                scopes.pop();
            }
            comment.setLength(0);
        }
        return comments;
    }
}
