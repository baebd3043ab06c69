package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.format.JsonComments;
import dev.store.api.internal.WorkBudget;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Validates configuration content against its format, and parses structured formats into a JSON tree. */
public final class ContentParser {
    /** A syntax error in content. Line and column count from 1; 0 means unknown. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        public final int line;
        public final int column;

        Malformed(String reason, int line, int column) {
            super(reason, null, false, false);
            this.line = line;
            this.column = column;
        }
    }

    private static final Set<ByteString> UTF16_BOMS = Set.of(
            ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) 0xfe}),
            ByteString.copyFrom(new byte[] {(byte) 0xfe, (byte) 0xff}));

    private static final long BYTE_STEPS = 20;

    private ContentParser() {}

    /** Rejects content that is not well-formed for its type. */
    public static void check(EntryName entry, ConfigType type, ByteString content) {
        try {
            bounded(parse(type, content), type);
        } catch (Malformed e) {
            throw malformed(entry, type, e);
        }
    }

    /**
     * Parses content into a tree. Returns null for text, XML, and several YAML documents that are no {@link ProfileTree}.
     *
     * @throws StoreException with {@code CONTENT_MALFORMED} if the content is not well-formed
     */
    public static @Nullable JsonNode tree(EntryName entry, ConfigType type, ByteString content) {
        try {
            return bounded(parse(type, content), type);
        } catch (Malformed e) {
            throw malformed(entry, type, e);
        }
    }

    /**
     * Like {@link #tree}, for content that the members themselves act on, such as a traffic policy. YAML numbers and booleans keep
     * their original spelling. JSON must be strict and YAML one document, because members of release 0.4.0 read nothing else.
     */
    public static @Nullable JsonNode verbatimTree(EntryName entry, ConfigType type, ByteString content) {
        JsonNode tree = tree(entry, type, content);
        if (tree == null || tree instanceof ProfileTree) {
            return null;
        }
        try {
            return switch (type) {
                case CONFIG_TYPE_JSON -> JsonContent.parse(FileText.withoutMark(utf8(content)));
                case CONFIG_TYPE_YAML -> YamlContent.parseAsWritten(FileText.withoutMark(utf8(content)));
                default -> tree;
            };
        } catch (Malformed e) {
            throw malformed(entry, type, e);
        }
    }

    /** Rejects a YAML tree that is too large after alias expansion. The other formats have no aliases. */
    private static @Nullable JsonNode bounded(@Nullable JsonNode tree, ConfigType type) throws Malformed {
        if (tree != null && type == ConfigType.CONFIG_TYPE_YAML && !JsonContent.fits(tree, Limits.CONFIG_TREE_BYTES)) {
            throw new Malformed("more than " + Limits.CONFIG_TREE_BYTES + " bytes after expanding aliases", 0, 0);
        }
        return tree;
    }

    /**
     * Like {@link #tree}, but also returns null for malformed content. It does not check the expanded size, because
     * older stored content may exceed it.
     */
    public static @Nullable JsonNode treeIfAny(ConfigType type, ByteString content) {
        try {
            return parse(type, content);
        } catch (Malformed e) {
            return null;
        }
    }

    /** Like {@link #treeIfAny}, but null if the tree would leave out documents. */
    static @Nullable JsonNode wholeTreeIfAny(ConfigType type, ByteString content) {
        JsonNode tree = treeIfAny(type, content);
        return tree instanceof ProfileTree ? null : tree;
    }

    /** Like {@link #treeIfAny}, but YAML numbers and booleans keep their original spelling. */
    public static @Nullable JsonNode verbatimTreeIfAny(ConfigType type, ByteString content) {
        if (type != ConfigType.CONFIG_TYPE_YAML) {
            return treeIfAny(type, content);
        }
        try {
            return YamlContent.tree(YamlContent.documents(FileText.withoutMark(utf8(content)), true));
        } catch (Malformed e) {
            return null;
        }
    }

    /** Describes the first thing in valid content that is probably a mistake, such as a repeated key. */
    public static Optional<String> warning(ConfigType type, ByteString content) {
        return ConfigTypes.isTextType(type)
                ? AssignmentsContent.warning(type, content)
                : PropertiesContent.repeatedKey(type, content);
    }

    /** Parses all documents of YAML content; empty if the content is malformed. */
    static List<JsonNode> documentsIfAny(ByteString yaml) {
        try {
            return YamlContent.documents(FileText.withoutMark(utf8(yaml)));
        } catch (Malformed e) {
            return List.of();
        }
    }

    private static @Nullable JsonNode parse(ConfigType type, ByteString content) throws Malformed {
        WorkBudget.spend(BYTE_STEPS * content.size());
        String text = FileText.withoutMark(utf8(content));
        try {
            return switch (type) {
                case CONFIG_TYPE_JSON -> JsonContent.parse(JsonComments.blank(text));
                case CONFIG_TYPE_YAML -> YamlContent.parse(text);
                case CONFIG_TYPE_TOML -> TomlContent.parse(text);
                case CONFIG_TYPE_PROPERTIES -> {
                    rejectNul(text);
                    yield PropertiesContent.parse(text);
                }
                case CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV -> {
                    rejectNul(text);
                    yield AssignmentsContent.parse(type, text);
                }
                case CONFIG_TYPE_XML -> {
                    XmlContent.check(text);
                    yield null;
                }
                case CONFIG_TYPE_TEXT -> {
                    rejectNul(text);
                    yield null;
                }
                case UNRECOGNIZED -> null;
            };
        } catch (Malformed e) {
            throw withNoBreakSpaceHint(e, text);
        } catch (StackOverflowError e) {
            // The parsers limit the depth themselves. This guards against an unknown way around those limits.
            throw new Malformed("nested too deeply", 0, 0);
        }
    }

    /** Adds a hint about no-break spaces. Text copied from a web page often has them, and no parser mentions them. */
    private static Malformed withNoBreakSpaceHint(Malformed reason, String text) {
        // The YAML parser reports the error on the following line.
        boolean unseen = reason.line > 0
                && text.lines()
                        .skip(Math.max(0, reason.line - 2L))
                        .limit(2)
                        .anyMatch(line -> line.indexOf('\u00A0') >= 0);
        return unseen
                ? new Malformed(reason.getMessage() + "; found a no-break space (U+00A0)", reason.line, reason.column)
                : reason;
    }

    /** Rejects NUL characters. ASCII text encoded as UTF-16 is also valid UTF-8, with a NUL beside each letter. */
    private static void rejectNul(String text) throws Malformed {
        int at = text.indexOf('\0');
        if (at >= 0) {
            throw new Malformed(
                    "contains a NUL character; if it was saved as UTF-16, convert it to UTF-8",
                    line(text, at),
                    column(text, at));
        }
    }

    static int line(String text, int at) {
        return 1 + (int) text.substring(0, at).chars().filter(c -> c == '\n').count();
    }

    static int column(String text, int at) {
        return at - text.lastIndexOf('\n', Math.max(0, at - 1));
    }

    /** Decodes UTF-8, and rejects invalid bytes. */
    public static String utf8(ByteString content) throws Malformed {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(content.asReadOnlyByteBuffer())
                    .toString();
        } catch (CharacterCodingException e) {
            throw firstBadByte(content);
        }
    }

    private static Malformed firstBadByte(ByteString content) {
        ByteBuffer bytes = content.asReadOnlyByteBuffer();
        var decoder = StandardCharsets.UTF_8.newDecoder();
        decoder.decode(bytes, java.nio.CharBuffer.allocate(bytes.remaining() + 1), true);
        int at = bytes.position();
        int line = 1;
        int column = 1;
        for (int i = 0; i < at; i++) {
            column++;
            if (content.byteAt(i) == '\n') {
                line++;
                column = 1;
            }
        }
        boolean utf16 = UTF16_BOMS.contains(content.substring(0, Math.min(2, content.size())));
        String how = utf16 ? "UTF-16, as Windows saves it" : "Latin-1 or another encoding";
        return new Malformed(
                "not UTF-8: byte 0x" + Integer.toHexString(content.byteAt(at) & 0xff) + "; if it is " + how
                        + ", convert it to UTF-8",
                line,
                column);
    }

    /** The user-facing name of a type, such as {@code yaml}. */
    public static String typeName(ConfigType type) {
        return type.name().substring("CONFIG_TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    private static StoreException malformed(EntryName entry, ConfigType type, Malformed reason) {
        Map<String, String> details = new HashMap<>();
        String place = "";
        if (reason.line > 0) {
            details.put("line", String.valueOf(reason.line));
            details.put("column", String.valueOf(reason.column));
            place = ", line " + reason.line + ", column " + reason.column;
        }
        return new StoreException(
                ErrorCode.CONTENT_MALFORMED,
                "content of " + entry + place + ": " + ConfigRequests.abbreviate(String.valueOf(reason.getMessage()))
                        + " (expected: well-formed " + typeName(type) + ")",
                details,
                null);
    }
}
