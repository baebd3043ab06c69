package dev.store.testing.junit;

import dev.store.api.client.StoreClient;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import java.lang.reflect.Constructor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit Jupiter extension that implements {@link StoreTest}.
 *
 * <p>It keeps its resources in JUnit's {@code ExtensionContext.Store}, which closes them with their context. Their keys
 * contain the id of that context, because a lookup also searches the parent contexts.
 */
final class StoreExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace STATE = ExtensionContext.Namespace.create(StoreExtension.class);

    /** The cluster of a test class. A test holds the permit while it uses a dedicated cluster. */
    private record Cluster(EmbeddedStore store, boolean dedicated, Semaphore permit) implements AutoCloseable {
        @Override
        public void close() {
            store.close();
        }
    }

    /** The key of one kind of value in one context. */
    private record Key(String contextId, Class<?> type) {
        Key(ExtensionContext context, Class<?> type) {
            this(context.getUniqueId(), type);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        // Starts the cluster here, so that the time does not count against the timeout of the first test.
        var _ = cluster(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws InterruptedException {
        Cluster cluster = cluster(context);
        if (cluster.dedicated()) {
            cluster.permit().acquire();
            AutoCloseable release = cluster.permit()::release;
            context.getStore(STATE).put(new Key(context, Semaphore.class), release);
            cluster.store().nodes().forEach(EmbeddedStore.Node::start);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == StoreClient.class || type == TestNamespace.class || type == EmbeddedStore.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        if (type == EmbeddedStore.class) {
            return cluster(context).store();
        }
        if (parameter.getDeclaringExecutable() instanceof Constructor<?>) {
            throw new ParameterResolutionException(
                    "a constructor cannot take a " + type.getSimpleName()
                            + ", because each test has its own namespace; take it in a @BeforeEach method or in the test method");
        }
        TestNamespace namespace = namespace(context);
        return type == TestNamespace.class ? namespace : namespace.client();
    }

    private static TestNamespace namespace(ExtensionContext context) {
        EmbeddedStore store = cluster(context).store();
        return context.getStore(STATE)
                .computeIfAbsent(new Key(context, TestNamespace.class), _ -> store.newNamespace(), TestNamespace.class);
    }

    /** Returns the cluster of the nearest annotated class. It is created before any test of that class can run in parallel. */
    private static Cluster cluster(ExtensionContext context) {
        StoreTest options = AnnotationSupport.findAnnotation(context.getElement(), StoreTest.class)
                .orElse(null);
        if (options == null) {
            return cluster(context.getParent().orElseThrow());
        }
        return context.getStore(STATE)
                .computeIfAbsent(new Key(context, Cluster.class), _ -> start(options), Cluster.class);
    }

    private static Cluster start(StoreTest options) {
        boolean dedicated = options.dedicated() || options.nodes() != 1 || options.settings().length > 0;
        EmbeddedStore store = dedicated
                ? EmbeddedStore.builder()
                        .nodes(options.nodes())
                        .settings(options.settings())
                        .start()
                : EmbeddedStore.shared();
        return new Cluster(store, dedicated, new Semaphore(1));
    }
}
