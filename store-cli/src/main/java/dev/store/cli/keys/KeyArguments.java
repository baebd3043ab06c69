package dev.store.cli.keys;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.cli.command.FastOptions;
import dev.store.cli.print.Text;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select keys: {@code KEY}, {@code KEY END}, {@code KEY --prefix} or {@code KEY --from-key}. */
public abstract class KeyArguments implements FastOptions {
    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "End of the key range (exclusive).")
    @Nullable
    String end;

    @Option(names = "--prefix", order = 1, description = "Select all keys that start with KEY.")
    boolean prefix;

    @Option(names = "--from-key", order = 2, description = "Select KEY and all keys after it.")
    boolean fromKey;

    @Mixin
    final EscapedOption escapes = new EscapedOption();

    /** The variant for commands that require KEY. */
    static final class Required extends KeyArguments {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the start of the key range.")
        String key = "";

        @Override
        String key() {
            return key;
        }

        @Override
        void key(String typed) {
            key = typed;
        }
    }

    /** The variant for commands in which KEY is optional. */
    static final class Optional extends KeyArguments {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "KEY",
                description = "The key, or the start of the key range.")
        @Nullable
        String key;

        @Override
        @Nullable
        String key() {
            return key;
        }

        @Override
        void key(String typed) {
            key = typed;
        }
    }

    abstract @Nullable String key();

    abstract void key(String typed);

    /** Returns whether the arguments can select more than one key. */
    final boolean many() {
        return prefix || fromKey || end != null;
    }

    /** Returns the selected keys. Without KEY, that is every key of the namespace. */
    final KeySelector selector() {
        String key = key();
        return key == null
                ? KeySelector.newBuilder().setPrefix(ByteString.EMPTY).build()
                : selector(escapes.key(key), prefix, fromKey, end == null ? null : escapes.key(end));
    }

    /** Builds a selector. At most one of {@code prefix}, {@code fromKey} and {@code end} may be set. */
    public static KeySelector selector(ByteString key, boolean prefix, boolean fromKey, @Nullable ByteString end) {
        if ((prefix ? 1 : 0) + (fromKey ? 1 : 0) + (end == null ? 0 : 1) > 1) {
            throw new IllegalArgumentException("keys: more than one of --prefix, --from-key and END (expected: one)");
        }
        KeySelector.Builder selector = KeySelector.newBuilder();
        if (prefix) {
            return selector.setPrefix(key).build();
        }
        if (end == null) {
            return fromKey
                    ? selector.setSpan(KeySpan.newBuilder().setStart(key)).build()
                    : selector.setKey(key).build();
        }
        if (end.isEmpty()) {
            throw new IllegalArgumentException("END: \"\" (expected: a key after KEY, or --from-key)");
        }
        if (ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0) {
            // The usual cause is an unquoted key that contains a space.
            throw new IllegalArgumentException("END: \"" + Text.line(end) + "\" (expected: a key after \""
                    + Text.line(key) + "\" as the end of the range; quote a key that contains spaces)");
        }
        return selector.setSpan(KeySpan.newBuilder().setStart(key).setEnd(end)).build();
    }

    @Override
    public final boolean flag(String option) {
        switch (option) {
            case "--prefix" -> prefix = true;
            case "--from-key" -> fromKey = true;
            default -> {
                return false;
            }
        }
        return true;
    }

    @Override
    public final boolean parameter(int index, String text) {
        switch (index) {
            case 0 -> key(text);
            case 1 -> end = text;
            default -> {
                return false;
            }
        }
        return true;
    }

    @Override
    public final boolean complete() {
        return !"".equals(key());
    }
}
