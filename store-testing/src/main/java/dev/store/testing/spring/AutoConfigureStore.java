package dev.store.testing.spring;

import dev.store.api.client.StoreClient;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Consumer;

/**
 * Connects the application of a {@code @SpringBootTest} to an embedded Store, before {@code spring.config.import} is resolved.
 *
 * <pre>
 * &#64;SpringBootTest
 * &#64;AutoConfigureStore(config = &#64;ConfigEntry(name = "spring/payments.yml", content = "limits.max: 250"))
 * class PaymentsTest {
 *     &#64;Autowired
 *     StoreClient client;
 * }
 * </pre>
 *
 * <p>Each application context gets an empty namespace. Spring caches contexts, so tests with the same configuration share the
 * namespace as they share the beans. Use {@code @DirtiesContext} for a new context with a new namespace. The context contains the
 * {@link dev.store.testing.EmbeddedStore} and the {@link dev.store.testing.TestNamespace} as beans.
 *
 * <p>The annotation overrides the application's endpoints, namespace, credentials, TLS files, configuration cache and
 * {@code store.enabled}, even if they come from environment variables. Only the {@code properties} of the test have a higher
 * precedence, and they cannot change the endpoints or the namespace.
 *
 * <p>By default, all contexts use the {@linkplain dev.store.testing.EmbeddedStore#shared() shared cluster}. With {@link #nodes},
 * {@link #settings} or {@link #dedicated}, a context gets a dedicated cluster, which stops when the context closes.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface AutoConfigureStore {
    /** Configuration entries to publish before the application starts. */
    ConfigEntry[] config() default {};

    /**
     * Code to run before the application starts, after {@link #config} has been published. Each class needs a constructor without
     * parameters, and receives a client for the context's namespace.
     */
    Class<? extends Consumer<StoreClient>>[] setup() default {};

    /** The number of nodes, from 1 to 7. */
    int nodes() default 1;

    /** Server settings for every node, each written as {@code name=value}. */
    String[] settings() default {};

    /** Whether the context needs its own cluster even with one node and no settings, for example to stop the node. */
    boolean dedicated() default false;
}
