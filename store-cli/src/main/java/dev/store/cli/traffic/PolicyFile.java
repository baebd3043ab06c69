package dev.store.cli.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.text.Utf8Text;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * Parses a file of traffic policies or gateways, with one YAML or JSON document for each. The file may have a byte-order mark,
 * Windows line endings or UTF-16 encoding.
 */
final class PolicyFile {
    private static final int MAX_BYTES = 4 * Limits.CONFIG_CONTENT_BYTES;

    /** Matches a document marker, which applies even inside a multi-line scalar (YAML 1.2.2, section 9.1). */
    private static final Pattern MARKER = Pattern.compile("(?m)^(?:---|\\.\\.\\.)(?:[ \\t]*(?:\\n|\\z)|(?=[ \\t]))");

    private static final Pattern CONTENT = Pattern.compile("(?m)^(?![ \\t]*(#|$)|%)");

    /**
     * The policy of one service, or one gateway.
     *
     * @param text the document; block-style YAML always includes the service name
     */
    record Policy(String name, String text) {}

    /** A document and the number of lines before it in the file. */
    private record Part(String text, int linesBefore) {}

    private final PolicyKind kind;
    private final String path;
    private final @Nullable String service;

    private PolicyFile(PolicyKind kind, String path, @Nullable String service) {
        this.path = path.equals("-") ? "standard input" : path;
        this.kind = kind;
        this.service = service;
    }

    /**
     * Reads all policies of a file.
     *
     * @param path the file, or {@code -} for standard input
     * @param service the service, for a file that does not name one; null if the file must name it
     */
    static List<Policy> read(PolicyKind kind, Context context, String path, @Nullable String service)
            throws IOException {
        ByteString bytes = Input.file(context, path, MAX_BYTES);
        return new PolicyFile(kind, path, service).policies(bytes);
    }

    /** Reads the policy of one service from a file that may also hold other policies. */
    static Policy of(PolicyKind kind, Context context, String path, String service) throws IOException {
        PolicyFile file = new PolicyFile(kind, path, null);
        List<Part> parts = parts(file.text(Input.file(context, path, MAX_BYTES)));
        if (parts.size() == 1) {
            return new PolicyFile(kind, path, service).policy(parts.get(0));
        }
        return parts.stream()
                .map(file::policy)
                .filter(policy -> policy.name.equals(service))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        file.path + ": contains no " + kind.noun() + " for " + service + " (expected: one)"));
    }

    private List<Policy> policies(ByteString bytes) {
        List<Part> parts = parts(text(bytes));
        if (parts.isEmpty()) {
            throw new IllegalArgumentException(path + ": contains " + nothing());
        }
        if (service != null && parts.size() > 1) {
            throw new IllegalArgumentException(path + ": contains " + parts.size() + " " + kind.plural()
                    + " (expected: only the " + kind.noun() + " for " + service + ")");
        }
        List<Policy> policies = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Part part : parts) {
            Policy policy = policy(part);
            if (!seen.add(policy.name)) {
                throw new IllegalArgumentException(at(part.linesBefore + 1) + kind.field() + " " + policy.name
                        + " appears twice (expected: once)");
            }
            policies.add(policy);
        }
        return policies;
    }

    private String text(ByteString bytes) {
        String text;
        boolean utf16 = bytes.size() >= 2
                && (bytes.byteAt(0) & 0xff) + (bytes.byteAt(1) & 0xff) == 0xfe + 0xff
                && ((bytes.byteAt(0) & 0xff) == 0xff || (bytes.byteAt(0) & 0xff) == 0xfe);
        if (utf16) {
            // The byte-order mark determines the endianness.
            text = bytes.toString(StandardCharsets.UTF_16);
        } else {
            try {
                text = Utf8Text.of(bytes);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
            }
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private static List<Part> parts(String text) {
        List<Part> parts = new ArrayList<>();
        Matcher marker = MARKER.matcher(text);
        int from = 0;
        while (marker.find()) {
            add(parts, text, from, marker.start());
            from = marker.end();
        }
        add(parts, text, from, text.length());
        return parts;
    }

    private static void add(List<Part> parts, String text, int from, int to) {
        String part = text.substring(from, to);
        if (CONTENT.matcher(part).find() && !part.isBlank()) {
            int lines =
                    (int) text.substring(0, from).chars().filter(c -> c == '\n').count();
            parts.add(new Part(part, lines));
        }
    }

    private Policy policy(Part part) {
        Node root = root(part);
        if (!(root instanceof MappingNode mapping)) {
            throw new IllegalArgumentException(at(part.linesBefore + 1) + nothing());
        }
        for (NodeTuple field : mapping.getValue()) {
            if (field.getKeyNode() instanceof ScalarNode name
                    && name.getValue().equalsIgnoreCase(kind.field())
                    && field.getValueNode() instanceof ScalarNode value) {
                if (service != null && !service.equals(value.getValue())) {
                    throw new IllegalArgumentException(at(line(part, field.getKeyNode())) + kind.field() + ": "
                            + value.getValue() + " (expected: " + service + ")");
                }
                return new Policy(value.getValue(), part.text);
            }
        }
        if (service == null) {
            throw new IllegalArgumentException(at(line(part, root))
                    + (kind == PolicyKind.GATEWAY
                            ? "the gateway has no name (expected: a line such as gateway: edge)"
                            : "the policy names no service (expected: a line such as service: payments)"));
        }
        return new Policy(service, named(mapping, service, part.text));
    }

    private String nothing() {
        return "no " + kind.noun() + " (expected: fields such as "
                + (kind == PolicyKind.GATEWAY ? "gateway, listeners, hosts)" : "service, routes)");
    }

    private String named(MappingNode policy, String service, String text) {
        return policy.getFlowStyle() == FlowStyle.BLOCK ? kind.field() + ": " + service + "\n" + text : text;
    }

    private Node root(Part part) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(MAX_BYTES)
                .setAllowNonScalarKeys(true)
                .build();
        try {
            return new Compose(settings)
                    .composeString(part.text)
                    .orElseThrow(() -> new IllegalArgumentException(at(part.linesBefore + 1) + "no " + kind.noun()));
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
            int column = e.getProblemMark().map(mark -> mark.getColumn() + 1).orElse(1);
            throw new IllegalArgumentException(
                    path + ", line " + (part.linesBefore + line) + ", column " + column + ": " + e.getProblem()
                            + " (expected: YAML or JSON)",
                    e);
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException(path + ": " + e.getMessage() + " (expected: YAML or JSON)", e);
        }
    }

    private static int line(Part part, Node node) {
        return part.linesBefore
                + node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
    }

    private String at(int line) {
        return path + ", line " + line + ": ";
    }
}
