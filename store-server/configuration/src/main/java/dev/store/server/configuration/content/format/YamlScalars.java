package dev.store.server.configuration.content.format;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Resolves plain YAML scalars by the core schema of YAML 1.2.2, section 10.3.2. */
final class YamlScalars {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    // Without the atomic groups, a run of zeros that is no number would take cubic time.
    private static final Pattern WHOLE = Pattern.compile("([-+]?)(?>0*([0-9]+))");
    private static final Pattern BASE = Pattern.compile("0(?:o([0-7]+)|x([0-9a-fA-F]+))");
    private static final Pattern FLOAT =
            Pattern.compile("([-+]?)(?:(?>0*([0-9]+))\\.?([0-9]*)|\\.([0-9]+))((?:[eE][-+]?[0-9]+)?)");

    private YamlScalars() {}

    /** Resolves an unquoted scalar. */
    static JsonNode plain(String text) {
        return switch (text) {
            case "", "~", "null", "Null", "NULL" -> NODES.nullNode();
            case "true", "True", "TRUE" -> NODES.booleanNode(true);
            case "false", "False", "FALSE" -> NODES.booleanNode(false);
            case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF" -> DoubleNode.valueOf(Double.POSITIVE_INFINITY);
            case "-.inf", "-.Inf", "-.INF" -> DoubleNode.valueOf(Double.NEGATIVE_INFINITY);
            case ".nan", ".NaN", ".NAN" -> DoubleNode.valueOf(Double.NaN);
            default -> beginsAsNumber(text) ? number(text) : NODES.stringNode(text);
        };
    }

    /** Whether an unquoted scalar gives the same characters when its value is converted to a string. */
    static boolean keepsText(String text) {
        JsonNode value = plain(text);
        return !value.isNull() && value.asString().equals(text);
    }

    /**
     * Also keeps long strings away from the regular expressions. A longer run of digits is not meant as a number, and
     * stays a string.
     */
    private static boolean beginsAsNumber(String text) {
        return text.length() <= VerbatimDecimal.MAX_DIGITS && "+-.0123456789".indexOf(text.charAt(0)) >= 0;
    }

    private static JsonNode number(String text) {
        Matcher whole = WHOLE.matcher(text);
        if (whole.matches()) {
            return VerbatimDecimal.whole(new BigInteger(minus(whole.group(1)) + whole.group(2)));
        }
        Matcher base = BASE.matcher(text);
        if (base.matches()) {
            return VerbatimDecimal.whole(
                    base.group(1) != null ? new BigInteger(base.group(1), 8) : new BigInteger(base.group(2), 16));
        }
        Matcher decimal = FLOAT.matcher(text);
        if (!decimal.matches()) {
            return NODES.stringNode(text);
        }
        // Normalize to JSON syntax: no plus sign, and a digit on both sides of the point.
        String before = decimal.group(2) == null ? "0" : decimal.group(2);
        String after = decimal.group(2) == null ? decimal.group(4) : decimal.group(3);
        String point = after.isEmpty() ? (decimal.group(5).isEmpty() ? ".0" : "") : "." + after;
        return VerbatimDecimal.of(minus(decimal.group(1)) + before + point + decimal.group(5));
    }

    private static String minus(String sign) {
        return sign.equals("-") ? "-" : "";
    }
}
