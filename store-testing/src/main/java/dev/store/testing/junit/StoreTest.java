package dev.store.testing.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a JUnit Jupiter test class against an embedded Store, and gives each test an empty namespace.
 *
 * <pre>
 * &#64;StoreTest
 * class GreetingTest {
 *     &#64;Test
 *     void storesAGreeting(StoreClient client) {
 *         client.kv().put("greeting", "hello").join();
 *     }
 * }
 * </pre>
 *
 * <p>Test methods and lifecycle methods can take a {@link dev.store.api.client.StoreClient}, a
 * {@link dev.store.testing.TestNamespace} and the {@link dev.store.testing.EmbeddedStore} as parameters. A test shares its
 * namespace with its {@code @BeforeEach} and {@code @AfterEach} methods. {@code @BeforeAll} and {@code @AfterAll} methods have a
 * separate one. {@code @Nested} classes use the cluster of the enclosing class unless they have this annotation themselves.
 *
 * <p>By default, all classes use the {@linkplain dev.store.testing.EmbeddedStore#shared() shared cluster}. A class that sets any
 * attribute gets a dedicated cluster. Its tests run one at a time, and stopped nodes are started again before each test.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(StoreExtension.class)
public @interface StoreTest {
    /** The number of nodes, from 1 to 7. */
    int nodes() default 1;

    /** Server settings for every node, each written as {@code name=value}. */
    String[] settings() default {};

    /** Whether the class needs its own cluster even with one node and no settings, for example to stop the node or add users. */
    boolean dedicated() default false;
}
