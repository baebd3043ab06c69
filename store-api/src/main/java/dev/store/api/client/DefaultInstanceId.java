package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Internal;
import dev.store.api.internal.HostName;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The instance id of a client's configuration subscriptions that are given none. It is {@code $STORE_INSTANCE}, or else the name
 * of the first instance that the client has registered, or else a name of this process. The cluster finds the health of a
 * subscriber by that id. Thread-safe.
 */
@Internal
public final class DefaultInstanceId {
    /** The environment variable that sets the id. */
    public static final String VARIABLE = "STORE_INSTANCE";

    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

    /** Null until it is first needed, because the host name may take a DNS lookup. */
    @GuardedBy("this")
    private @Nullable String id = fromEnvironment(System.getenv()).orElse(null);

    /** Whether the id comes from the variable or from a registration, and so never changes again. */
    @GuardedBy("this")
    private boolean fixed = id != null;

    private DefaultInstanceId() {}

    /** Returns the default id of a client, which all its views share. */
    public static DefaultInstanceId of(Calls calls) {
        return calls.shared(DefaultInstanceId.class, _ -> new DefaultInstanceId());
    }

    /** Returns the value of {@link #VARIABLE}, unless it is empty. */
    public static Optional<String> fromEnvironment(Map<String, String> environment) {
        return Optional.ofNullable(environment.get(VARIABLE)).filter(value -> !value.isEmpty());
    }

    /** Returns the name of a registered instance. */
    public static String ofInstance(String service, String node, String id) {
        return service + "/" + node + "/" + id;
    }

    /** Returns a name for this process. A bare process id could equal a port, which is the usual id of a registered instance. */
    public static String ofProcess(String program, Map<String, String> environment) {
        String host;
        try {
            host = HostName.of(environment);
        } catch (IOException e) {
            host = UUID.randomUUID().toString();
        }
        return ofInstance(
                program.replaceAll("[^\\w.@-]", "-"),
                host,
                "pid-" + ProcessHandle.current().pid());
    }

    /** Returns the current id. */
    public synchronized String get() {
        if (id == null) {
            // The main class or jar file is the first word. The arguments after it may be secret.
            String main = System.getProperty("sun.java.command", "java").split(" ", 2)[0];
            id = ofProcess(main.replaceFirst(".*[/\\\\]", ""), System.getenv());
        }
        return id;
    }

    /** Notes a successful registration. */
    public void registered(String name) {
        boolean _ = change(name, true);
    }

    /** Sets the id until the first registration, for a framework that knows its name earlier. Returns whether the id has changed. */
    public boolean expect(String name) {
        return change(name, false);
    }

    private boolean change(String name, boolean fix) {
        synchronized (this) {
            boolean stays = fixed || name.equals(id);
            fixed |= fix;
            if (stays) {
                return false;
            }
            id = name;
        }
        listeners.forEach(Runnable::run);
        return true;
    }

    /** Calls a listener after each change of the id. It must not block. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Removes a listener, if it was added. */
    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }
}
