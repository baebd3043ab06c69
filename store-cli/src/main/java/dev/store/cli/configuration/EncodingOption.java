package dev.store.cli.configuration;

import dev.store.cli.layouts.FileEncoding;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that states the encoding of the files that become entries. */
final class EncodingOption {
    private static final String REMEDY = "save the file as UTF-8, or state its encoding ";

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            order = 2,
            description = "Encoding of all files that become entries, such as ISO-8859-1 or GBK. They are stored as"
                    + " UTF-8. Default: UTF-8, or UTF-16 with a byte-order mark.")
    @Nullable
    String name;

    FileEncoding ofFile() {
        return new FileEncoding(charset(), REMEDY + "with --encoding, such as ISO-8859-1 or GBK");
    }

    FileEncoding ofDirectory() {
        return new FileEncoding(
                charset(), REMEDY + "in " + ConfigManifest.NAME + ", or that of all files with --encoding");
    }

    private @Nullable Charset charset() {
        return name == null ? null : FileEncoding.charset("--encoding", name);
    }
}
