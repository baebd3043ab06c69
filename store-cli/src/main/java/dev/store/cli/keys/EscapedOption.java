package dev.store.cli.keys;

import com.google.protobuf.ByteString;
import dev.store.cli.command.Input;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The option with which a command names any key, in the form in which {@link dev.store.cli.print.Text#line} prints it. */
final class EscapedOption {
    @Option(
            names = "--escaped",
            order = 9,
            description = "The key has escapes such as \\xff, as `store range` prints them.")
    boolean escaped;

    ByteString key(String typed) {
        if (!escaped) {
            return Input.bytes(typed);
        }
        ByteString key = ByteString.EMPTY;
        int end = 0;
        Matcher escape = Pattern.compile("\\\\(x\\p{XDigit}{2}|u\\p{XDigit}{4}|[nrt\\\\])?")
                .matcher(typed);
        while (escape.find()) {
            String code = escape.group(1);
            if (code == null) {
                throw new IllegalArgumentException("key: an unknown escape at character " + (escape.start() + 1)
                        + " (expected: \\n, \\r, \\t, \\\\, \\xNN or \\uNNNN)");
            }
            key = key.concat(Input.bytes(typed.substring(end, escape.start()))).concat(bytes(code));
            end = escape.end();
        }
        return key.concat(Input.bytes(typed.substring(end)));
    }

    private static ByteString bytes(String code) {
        return switch (code.charAt(0)) {
            case 'x' -> ByteString.fromHex(code.substring(1));
            case 'u' -> Input.bytes(Character.toString(HexFormat.fromHexDigits(code.substring(1))));
            default -> Input.bytes(("\\" + code).translateEscapes());
        };
    }
}
