package dev.store.server.configuration.content.reference;

import com.google.common.base.Ascii;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.spring.SpringNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rules out Spring imports from the characters of a content, because parsing takes fifty times as long. In doubt, each method returns
 * true, and {@link SpringImports} decides.
 */
final class ImportFilter {
    /** The end of the property's name. Its first letter is left out, because a letter outside ASCII has that lower case too. */
    private static final String END = "mport";

    /** A key with the last letter of the name as well has {@link #END} in it, or a placeholder before that letter. */
    private static final String INCOMPLETE = SpringNames.IMPORT.substring(0, SpringNames.IMPORT.length() - 1);

    /** The text before a placeholder: its first word, and then nothing that is an anchor or the end of a comment. */
    private static final Pattern FIRST_WORD = Pattern.compile("[ \\t\"'\\[{-]*+([A-Za-z][\\w.-]*+)[^&*]*+");

    private ImportFilter() {}

    /**
     * Whether a content can have the key {@code spring.config.import}. Spring ignores the case of a key and its punctuation, but only
     * an escape can stand for a letter.
     */
    static boolean mayNameImport(String text) {
        return text.indexOf('\\') >= 0 || hasEnd(text, END.charAt(0)) || hasEnd(text, Ascii.toUpperCase(END.charAt(0)));
}

/** Jumps from one first letter to the next, which is many times faster than a test of each character. */
private static boolean hasEnd(String text, char first) {
for (int start = text.indexOf(first); start >= 0; start = text.indexOf(first, start + 1)) {
int matched = 1;
for (int i = start + 1; i < text.length() && matched > 0; i++) {
int lower = text.charAt(i) | 0x20;
if (lower >= 'a' && lower <= 'z') {
matched = lower == END.charAt(matched) ? matched + 1 : 0;
if (matched == END.length()) { return true; }
} } }
return false;
}

    /**
     * Whether well-formed content can have an import once its placeholders are replaced.
     *
     * <p>In YAML, JSON, TOML and properties, only a comma or a line break leads from one key to its sibling. So the first word after the
     * last of these and before a placeholder is in a key above the placeholder, in the same scalar, or in the same comment. If that word
     * does not occur in {@code spring.config.import}, then the placeholder cannot make that key. It could be in the value of that key,
     * but then the key is written out, or has a placeholder that fails this test. YAML's tags and anchors would be exceptions.
     */
    static boolean mayGainImports(ConfigType type, String text) {
        return switch (type) {
            case CONFIG_TYPE_YAML, CONFIG_TYPE_JSON, CONFIG_TYPE_TOML, CONFIG_TYPE_PROPERTIES ->
                text.indexOf('!') >= 0 || mayNameImport(text) || !hasOnlyOtherKeys(text);
            case CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV -> true;
            case CONFIG_TYPE_TEXT, CONFIG_TYPE_XML, UNRECOGNIZED -> false;
        };
    }

    private static boolean hasOnlyOtherKeys(String text) {
        int at = text.indexOf("${");
        while (at >= 0) {
            int start = at;
            while (start > 0 && !separates(text.charAt(start - 1))) {
                start--;
            }
            int end = at;
            while (end < text.length() && !separates(text.charAt(end))) {
                end++;
            }
            // One test covers all placeholders up to the next separator, which keeps the cost linear.
            Matcher word = FIRST_WORD.matcher(text).region(start, text.lastIndexOf("${", end));
            if (!word.matches() || INCOMPLETE.contains(SpringNames.uniform(word.group(1)))) {
                return false;
            }
            at = text.indexOf("${", end);
        }
        return true;
    }

    private static boolean separates(char c) {
        return c == ',' || c == '\n' || c == '\r';
    }
}
