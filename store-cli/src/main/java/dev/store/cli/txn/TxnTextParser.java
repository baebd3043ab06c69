package dev.store.cli.txn;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Parses the text form of a transaction. It has three parts, separated by blank lines: the comparisons, the operations
 * to run if all comparisons are true, and the operations to run otherwise. The headings {@code if}, {@code then} and
 * {@code else} may replace the blank lines. Lines that start with {@code #} are comments.
 */
final class TxnTextParser {
    private static final Set<String> OPERATIONS = Set.of("put", "get", "del");

    private TxnTextParser() {}

    /** Parses a transaction. An error names the invalid line. */
    static Txn parse(String text) {
        Txn.Builder txn = Txn.newBuilder();
        List<String> lines = text.lines().toList();
        boolean headed = lines.stream().anyMatch(line -> part(line) >= 0);
        int part = 0;
        boolean partHasLines = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.startsWith("#")) {
                continue;
            }
            if (headed) {
                if (part(line) >= 0) {
                    part = part(line);
                    continue;
                }
                if (line.isEmpty()) {
                    continue;
                }
            } else if (line.isEmpty()) {
                // As in etcdctl, a blank first line means that there are no comparisons.
                if (partHasLines || part == 0) {
                    part++;
                    partHasLines = false;
                }
                continue;
            }
            partHasLines = true;
            add(txn, part, line, i + 1);
        }
        return txn.build();
    }

    private static int part(String line) {
        return switch (line.strip()) {
            case "if", "if:", "compares:" -> 0;
            case "then", "then:", "success requests:" -> 1;
            case "else", "else:", "failure requests:" -> 2;
            default -> -1;
        };
    }

    private static void add(Txn.Builder txn, int part, String line, int number) {
        try {
            switch (part) {
                case 0 -> txn.addCompares(compare(line));
                case 1 -> txn.addThen(operation(line));
                case 2 -> txn.addOtherwise(operation(line));
                default ->
                    throw new IllegalArgumentException(
                            "a fourth part (expected: at most comparisons, then and else, separated by"
                                    + " single blank lines)");
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + ": " + e.getMessage() + "\n  " + line);
        }
    }

    private static Compare compare(String line) {
        List<Tokenizer.Token> tokens = Tokenizer.tokenize(line, true);
        if (!tokens.isEmpty() && OPERATIONS.contains(tokens.get(0).string())) {
            throw new IllegalArgumentException(
                    "not a comparison such as mod(\"KEY\") = 17 (expected: comparisons, a blank line,"
                            + " then operations; start with the blank line if there are no comparisons)");
        }
        return ComparisonParser.parse(tokens);
    }

    private static TxnOp operation(String line) {
        List<Tokenizer.Token> tokens = Tokenizer.tokenize(line, false);
        List<ByteString> parameters = new ArrayList<>();
        OperationOptions options = new OperationOptions();
        for (int i = 1; i < tokens.size(); i++) {
            Tokenizer.Token token = tokens.get(i);
            boolean option = !token.quoted() && token.string().startsWith("--");
            if (!option) {
                parameters.add(token.text());
            } else if (options.takesValue(token.string()) && token.string().indexOf('=') < 0) {
                if (i + 1 == tokens.size()) {
                    throw new IllegalArgumentException(token.string() + ": missing value (expected: a number)");
                }
                options.add(token.string(), tokens.get(++i).string());
            } else {
                options.add(token.string(), "");
            }
        }
        return Operations.of(tokens.get(0).string(), parameters, options);
    }
}
