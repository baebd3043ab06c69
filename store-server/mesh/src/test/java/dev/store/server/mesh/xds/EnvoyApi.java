package dev.store.server.mesh.xds;

import com.google.common.reflect.ClassPath;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.GeneratedFile;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.JwtClaimToHeader;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Gives tests the descriptors of Envoy's published API, and those of the subset that Store uses. */
final class EnvoyApi {
    /** The API library is older than these messages. {@code ProxyTelemetryIT} checks them with the real Envoy. */
    private static final String NEWER_FILE = "envoy/trace_samplers.proto";

    private EnvoyApi() {}

    private static void add(Map<String, Descriptor> to, Descriptor message) {
        to.put(message.getFullName(), message);
        message.getNestedTypes().stream()
                .filter(nested -> !nested.getOptions().getMapEntry()
                        && !nested.equals(JwtClaimToHeader.PathSegment.getDescriptor()))
                .forEach(nested -> add(to, nested));
    }

    /** Envoy's full message for a message of Store's subset. */
    static Descriptor envoyMessage(Descriptor storeMessages) {
        Descriptor outer = storeMessages.getContainingType();
        if (outer != null) {
            return Objects.requireNonNull(
                    envoyMessage(outer).findNestedTypeByName(storeMessages.getName()),
                    () -> "Envoy has no " + storeMessages.getFullName());
        }
        try {
            String name = storeMessages.getFullName();
            return (Descriptor) Class.forName(javaPrefix(name) + name)
                    .getMethod("getDescriptor")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Envoy has no " + storeMessages.getFullName(), e);
        }
    }

    private static String javaPrefix(String message) {
        return message.startsWith("xds.")
                ? "com.github."
                : message.startsWith("opentelemetry.") ? "io." : "io.envoyproxy.";
    }

    /** All messages of Store's subset. */
    static Collection<Descriptor> storeMessages() {
        Map<String, Descriptor> storeMessages = new TreeMap<>();
        files().forEach(file -> file.getMessageTypes().forEach(message -> add(storeMessages, message)));
        return storeMessages.values();
    }

    /** The proto files of Store's subset that the API library also has. */
    static Collection<FileDescriptor> files() {
        Map<String, FileDescriptor> files = new TreeMap<>();
        try {
            for (ClassPath.ClassInfo found :
                    ClassPath.from(Cluster.class.getClassLoader()).getTopLevelClasses(Cluster.class.getPackageName())) {
                Class<?> type = found.load();
                if (GeneratedFile.class.isAssignableFrom(type)) {
                    FileDescriptor file =
                            (FileDescriptor) type.getMethod("getDescriptor").invoke(null);
                    files.put(file.getName(), file);
                }
            }
        } catch (IOException | ReflectiveOperationException e) {
            throw new LinkageError("cannot load the server's xDS messages", e);
        }
        files.remove(NEWER_FILE);
        return files.values();
    }
}
