package dev.store.cli.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.text.FileText;
import dev.store.api.text.YamlErrors;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import java.io.IOException;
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
     * @param text the document; block-style YAML always includes the name
     */
    record Policy(String name, String text) {}

    /** A document and the number of lines before it in the file. */
    private record Document(String text, int linesBefore) {}

    private final PolicyKind kind;

    /** The file, as error messages name it. */
    private final String path;

    /** The service or gateway that the command names, or null. A document may omit it, but not contradict it. */
    private final @Nullable String expectedName;

    private PolicyFile(PolicyKind kind, String path, @Nullable String expectedName) {
        this.path = path.equals("-") ? "standard input" : path;
        this.kind = kind;
        this.expectedName = expectedName;
    }

    /**
     * Reads all policies of a file.
     *
     * @param path the file, or {@code -} for standard input
     * @param expectedName the name of the only service or gateway in the file; null if each document must name its own
     */
    static List<Policy> read(PolicyKind kind, Context context, String path, @Nullable String expectedName)
            throws IOException {
        ByteString bytes = Input.file(context, path, MAX_BYTES);
        return new PolicyFile(kind, path, expectedName).parseAll(bytes);
    }

    /** Reads one policy or gateway from a file that may also hold others. */
    static Policy of(PolicyKind kind, Context context, String path, String expectedName) throws IOException {
        PolicyFile file = new PolicyFile(kind, path, null);
        List<Document> documents = splitDocuments(file.decode(Input.file(context, path, MAX_BYTES)));
        if (documents.size() == 1) {
            return new PolicyFile(kind, path, expectedName).parsePolicy(documents.get(0));
        }
        return documents.stream()
                .map(file::parsePolicy)
                .filter(policy -> policy.name.equals(expectedName))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        file.path + ": contains no " + kind.noun() + " for " + expectedName + " (expected: one)"));
    }

    private List<Policy> parseAll(ByteString bytes) {
        List<Document> documents = splitDocuments(decode(bytes));
        if (documents.isEmpty()) {
            throw new IllegalArgumentException(path + ": contains " + noPolicyMessage());
        }
        if (expectedName != null && documents.size() > 1) {
            throw new IllegalArgumentException(path + ": contains " + documents.size() + " " + kind.plural()
                    + " (expected: only the " + kind.noun() + " for " + expectedName + ")");
        }
        List<Policy> policies = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Document document : documents) {
            Policy policy = parsePolicy(document);
            if (!seen.add(policy.name)) {
                throw new IllegalArgumentException(errorPrefix(document.linesBefore + 1) + kind.field() + " "
                        + policy.name + " appears twice (expected: once)");
            }
            policies.add(policy);
        }
        return policies;
    }

    private String decode(ByteString bytes) {
        try {
            return FileText.decode(bytes).replace("\r\n", "\n").replace('\r', '\n');
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
        }
    }

    private static List<Document> splitDocuments(String text) {
        List<Document> documents = new ArrayList<>();
        Matcher marker = MARKER.matcher(text);
        int from = 0;
        while (marker.find()) {
            addUnlessEmpty(documents, text, from, marker.start());
            from = marker.end();
        }
        addUnlessEmpty(documents, text, from, text.length());
        return documents;
    }

    private static void addUnlessEmpty(List<Document> documents, String text, int from, int to) {
        String document = text.substring(from, to);
        if (CONTENT.matcher(document).find() && !document.isBlank()) {
            int lines =
                    (int) text.substring(0, from).chars().filter(c -> c == '\n').count();
            documents.add(new Document(document, lines));
        }
    }

    private Policy parsePolicy(Document document) {
        Node root = parseYaml(document);
        if (!(root instanceof MappingNode mapping)) {
            throw new IllegalArgumentException(errorPrefix(document.linesBefore + 1) + noPolicyMessage());
        }
        for (NodeTuple field : mapping.getValue()) {
            if (field.getKeyNode() instanceof ScalarNode name
                    && name.getValue().equalsIgnoreCase(kind.field())
                    && field.getValueNode() instanceof ScalarNode value) {
                if (expectedName != null && !expectedName.equals(value.getValue())) {
                    throw new IllegalArgumentException(errorPrefix(lineInFile(document, field.getKeyNode()))
                            + kind.field() + ": " + value.getValue() + " (expected: " + expectedName + ")");
                }
                return new Policy(value.getValue(), document.text);
            }
        }
        if (expectedName == null) {
            throw new IllegalArgumentException(errorPrefix(lineInFile(document, root))
                    + (kind == PolicyKind.GATEWAY
                            ? "the gateway has no name (expected: a line such as gateway: edge)"
                            : "the policy names no service (expected: a line such as service: payments)"));
        }
        return new Policy(expectedName, withNameField(mapping, expectedName, document.text));
    }

    private String noPolicyMessage() {
        return "no " + kind.noun() + " (expected: fields such as "
                + (kind == PolicyKind.GATEWAY ? "gateway, listeners, hosts)" : "service, routes)");
    }

    private String withNameField(MappingNode policy, String expectedName, String text) {
        return policy.getFlowStyle() == FlowStyle.BLOCK ? kind.field() + ": " + expectedName + "\n" + text : text;
    }

    private Node parseYaml(Document document) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(MAX_BYTES)
                .setAllowNonScalarKeys(true)
                .build();
        try {
            return new Compose(settings)
                    .composeString(document.text)
                    .orElseThrow(() ->
                            new IllegalArgumentException(errorPrefix(document.linesBefore + 1) + "no " + kind.noun()));
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
            int column = e.getProblemMark().map(mark -> mark.getColumn() + 1).orElse(1);
            throw new IllegalArgumentException(
                    path + ", line " + (document.linesBefore + line) + ", column " + column + ": " + e.getProblem()
                            + " (expected: YAML or JSON)",
                    e);
        } catch (YamlEngineException | NumberFormatException e) {
            throw new IllegalArgumentException(path + ": " + YamlErrors.describe(e) + " (expected: YAML or JSON)", e);
        }
    }

    private static int lineInFile(Document document, Node node) {
        return document.linesBefore
                + node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
    }

    private String errorPrefix(int line) {
        return path + ", line " + line + ": ";
    }
}
