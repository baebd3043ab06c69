package dev.store.server.eureka;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes the names of metadata entries as Eureka's XML does: {@code __} is an underscore, {@code _-} is a dollar sign, and
 * {@code _.0020} is the character with that hexadecimal code.
 */
final class XmlNames {
    /** Latin, Greek, Cyrillic, Japanese, Chinese and Korean letters that every edition of XML 1.0 allows in a name. */
    private static final String LETTERS = "A-Za-z\\xC0-\\xD6\\xD8-\\xF6\\xF8-\\x{131}\\x{391}-\\x{3A1}\\x{3A3}-\\x{3CE}"
            + "\\x{410}-\\x{44F}\\x{3041}-\\x{3094}\\x{30A1}-\\x{30FA}\\x{4E00}-\\x{9FA5}\\x{AC00}-\\x{D7A3}";

    /** This includes the colon: a parser that knows namespaces would reject the whole registry for an undeclared prefix. */
    private static final Pattern TO_ESCAPE = Pattern.compile("^[0-9.-]|[^" + LETTERS + "0-9.-]");

    private static final Pattern ESCAPED = Pattern.compile("__|_-|_\\.(\\p{XDigit}{4})");

    private XmlNames() {}

    static String encode(String name) {
        return TO_ESCAPE.matcher(name).replaceAll(match -> switch (match.group()) {
            case "_" -> "__";
            case "$" -> "_-";
            default -> codes(match.group());
        });
    }

    private static String codes(String characters) {
        StringBuilder codes = new StringBuilder();
        characters
                .chars()
                .forEach(each -> codes.append("_.").append(HexFormat.of().toHexDigits((char) each)));
        return codes.toString();
    }

    static String decode(String name) {
        return ESCAPED.matcher(name)
                .replaceAll(match -> Matcher.quoteReplacement(
                        switch (match.group()) {
                            case "__" -> "_";
                            case "_-" -> "$";
                            default -> String.valueOf((char) HexFormat.fromHexDigits(match.group(1)));
                        }));
    }
}
