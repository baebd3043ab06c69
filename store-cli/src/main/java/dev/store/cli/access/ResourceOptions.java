package dev.store.cli.access;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the resources of a permission. */
final class ResourceOptions {
    @Option(
            names = "--kind",
            paramLabel = "KIND",
            defaultValue = "keys",
            order = 1,
            description = "Resource type: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    KindName kind = KindName.keys;

    @Option(
            names = "--prefix",
            order = 2,
            description = "Treat RESOURCE as a prefix. A trailing `*` has the same effect.")
    boolean prefix;

    @Option(
            names = "--to",
            paramLabel = "NAME",
            order = 3,
            description = "Select all names from RESOURCE up to this name.")
    @Nullable
    String to;

    /** Returns the selector for the given resource name, or null for all names. */
    @Nullable
    KeySelector names(@Nullable String name) {
        if (name == null) {
            if (prefix || to != null) {
                throw new IllegalArgumentException(
                        "RESOURCE: missing (expected: a name, which --prefix and --to require)");
            }
            return null;
        }
        if (kind.isClusterWide()) {
            throw new IllegalArgumentException(
                    "RESOURCE: \"" + name + "\" (expected: no name; the resource type " + kind + " has no names)");
        }
        if (prefix && to != null) {
            throw new IllegalArgumentException("--prefix and --to: both (expected: one of them)");
        }
        if (name.endsWith("*") && to == null) {
            // A trailing * is a wildcard, as in namespaces. A permission for that literal name would surprise users.
            ByteString start = ByteString.copyFromUtf8(name.substring(0, name.length() - 1));
            return start.isEmpty()
                    ? null
                    : KeySelector.newBuilder().setPrefix(start).build();
        }
        ByteString bytes = ByteString.copyFromUtf8(name);
        if (to != null) {
            return KeySelector.newBuilder()
                    .setSpan(KeySpan.newBuilder().setStart(bytes).setEnd(ByteString.copyFromUtf8(to)))
                    .build();
        }
        return prefix
                ? KeySelector.newBuilder().setPrefix(bytes).build()
                : KeySelector.newBuilder().setKey(bytes).build();
    }
}
