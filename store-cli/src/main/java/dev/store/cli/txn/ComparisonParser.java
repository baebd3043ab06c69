package dev.store.cli.txn;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.KeySelector;
import java.util.List;

/**
 * Parses one comparison, such as {@code mod("key") > 5}, {@code value("a/", prefix) = "x"} or {@code exists("key")}.
 */
final class ComparisonParser {
    private static final String FIELDS = "value, version, create, mod, lease, exists or missing";

    private ComparisonParser() {}

    static Compare parse(List<Tokenizer.Token> tokens) {
        int at = 0;
        String field = tokenAt(tokens, at++, "one of " + FIELDS).string();
        expect(tokens, at++, "(");
        ByteString key = tokenAt(tokens, at++, "a key").text();
        boolean prefix = false;
        if (at < tokens.size() && tokens.get(at).is(",")) {
            at++;
        }
        if (at < tokens.size() && tokens.get(at).is("prefix")) {
            prefix = true;
            at++;
        }
        expect(tokens, at++, ")");
        Compare.Builder compare = Compare.newBuilder();
        KeySelector.Builder keys = KeySelector.newBuilder();
        compare.setKeys(prefix ? keys.setPrefix(key) : keys.setKey(key));
        if (at == tokens.size() && (field.equals("exists") || field.equals("missing"))) {
            return compare.setOperator(Compare.Operator.OPERATOR_EQUAL)
                    .setExists(field.equals("exists"))
                    .build();
        }
        compare.setOperator(operator(tokenAt(tokens, at++, "an operator").string()));
        target(compare, field, tokenAt(tokens, at++, "a value to compare with"));
        if (at < tokens.size()) {
            throw new IllegalArgumentException(
                    "\"" + tokens.get(at).string() + "\" after the comparison (expected: end of line)");
        }
        return compare.build();
    }

    static void target(Compare.Builder compare, String field, Tokenizer.Token right) {
        switch (field) {
            case "value", "val" -> compare.setValue(right.text());
            case "version", "ver" -> compare.setVersion(OperationOptions.parse(field, right.string()));
            case "create", "c", "create_revision" ->
                compare.setCreateRevision(OperationOptions.parse(field, right.string()));
            case "mod", "m", "mod_revision" -> compare.setModRevision(OperationOptions.parse(field, right.string()));
            case "lease", "lease_id" -> compare.setLeaseId(OperationOptions.parse(field, right.string()));
            case "exists" -> {
                String text = right.string();
                if (!text.equals("true") && !text.equals("false")) {
                    throw new IllegalArgumentException("exists: \"" + text + "\" (expected: true or false)");
                }
                compare.setExists(text.equals("true"));
            }
            default -> throw new IllegalArgumentException("\"" + field + "\" (expected: " + FIELDS + ")");
        }
    }

    static Compare.Operator operator(String text) {
        return switch (text) {
            case "=", "==" -> Compare.Operator.OPERATOR_EQUAL;
            case "!=" -> Compare.Operator.OPERATOR_NOT_EQUAL;
            case "<" -> Compare.Operator.OPERATOR_LESS;
            case "<=" -> Compare.Operator.OPERATOR_LESS_OR_EQUAL;
            case ">" -> Compare.Operator.OPERATOR_GREATER;
            case ">=" -> Compare.Operator.OPERATOR_GREATER_OR_EQUAL;
            default ->
                throw new IllegalArgumentException("operator: \"" + text + "\" (expected: =, !=, <, <=, > or >=)");
        };
    }

    private static Tokenizer.Token tokenAt(List<Tokenizer.Token> tokens, int at, String expected) {
        if (at >= tokens.size()) {
            throw new IllegalArgumentException("unexpected end of line (expected: " + expected + ")");
        }
        return tokens.get(at);
    }

    private static void expect(List<Tokenizer.Token> tokens, int at, String mark) {
        if (!tokenAt(tokens, at, mark).is(mark)) {
            throw new IllegalArgumentException("\"" + tokens.get(at).string() + "\" (expected: " + mark + ")");
        }
    }
}
