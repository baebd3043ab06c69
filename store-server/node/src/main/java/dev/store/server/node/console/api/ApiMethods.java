package dev.store.server.node.console.api;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.common.reflect.ClassPath;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The methods of the JSON API, by path. They are derived from the generated gRPC descriptors on first use, so a new
 * service or method of {@code store.v1} needs no code here.
 */
public final class ApiMethods {
    /** The proto package of the services, with its trailing dot. */
    public static final String PROTO_PACKAGE = "store.v1.";

    private static final String JAVA_PACKAGE = "dev.store.api.v1";
    private static final String STUB_SUFFIX = "Grpc";
    private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");

    private final Supplier<Map<String, ApiMethod>> byPath;

    /**
     * Creates the table.
     *
     * @param services the full names of gRPC services; those outside {@code store.v1} are ignored
     */
    public ApiMethods(List<String> services) {
        byPath = Suppliers.memoize(() -> load(services));
    }

    /** The methods of all services on the class path, for use without a node. */
    public static ApiMethods onClassPath() throws IOException {
        return new ApiMethods(
                ClassPath.from(ApiMethods.class.getClassLoader()).getTopLevelClasses(JAVA_PACKAGE).stream()
                        .map(ClassPath.ClassInfo::getSimpleName)
                        .filter(name -> name.endsWith(STUB_SUFFIX))
                        .map(name -> PROTO_PACKAGE + name.substring(0, name.length() - STUB_SUFFIX.length()))
                        .toList());
    }

    /** All methods, sorted by path. */
    public Collection<ApiMethod> all() {
        return byPath().values();
    }

    /** Returns the method of a path such as {@code kv/get}, or null if there is none. */
    @Nullable
    ApiMethod find(String path) {
        return byPath().get(path);
    }

    /** The paths of the service that an unknown path begins with; otherwise the names of the services. */
    List<String> alternativesTo(String unknownPath) {
        String service = serviceOf(unknownPath);
        Set<String> paths = byPath().keySet();
        List<String> methods =
                paths.stream().filter(path -> serviceOf(path).equals(service)).toList();
        return methods.isEmpty()
                ? paths.stream().map(path -> serviceOf(path) + "/…").distinct().toList()
                : methods;
    }

    private Map<String, ApiMethod> byPath() {
        return Objects.requireNonNull(byPath.get());
    }

    private static String serviceOf(String path) {
        int slash = path.indexOf('/');
        return slash < 0 ? path : path.substring(0, slash);
    }

    /** The cast is safe, because the method's own marshallers create its messages. */
    @SuppressWarnings("unchecked")
    private static Map<String, ApiMethod> load(List<String> services) {
        Map<String, ApiMethod> methods = new TreeMap<>();
        for (String fullName : services) {
            if (fullName.startsWith(PROTO_PACKAGE)) {
                String service = fullName.substring(PROTO_PACKAGE.length());
                for (MethodDescriptor<?, ?> method : descriptor(service).getMethods()) {
                    String path = kebab(service) + "/" + kebab(Objects.requireNonNull(method.getBareMethodName()));
                    methods.put(path, new ApiMethod(path, (MethodDescriptor<Message, Message>) method));
                }
            }
        }
        return methods;
    }

    /** Returns the client's descriptor. The server's cannot be used, because some of its marshallers only write. */
    private static ServiceDescriptor descriptor(String service) {
        try {
            return (ServiceDescriptor) Class.forName(JAVA_PACKAGE + "." + service + STUB_SUFFIX)
                    .getMethod("getServiceDescriptor")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no generated stub for the service " + PROTO_PACKAGE + service, e);
        }
    }

    private static String kebab(String name) {
        return WORD_BOUNDARY.matcher(name).replaceAll("-").toLowerCase(Locale.ROOT);
    }
}
