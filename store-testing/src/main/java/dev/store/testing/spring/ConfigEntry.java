package dev.store.testing.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A configuration entry that {@link AutoConfigureStore} publishes before the application starts. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({})
public @interface ConfigEntry {
    /**
     * The entry's name as {@code group/name}, such as {@code spring/payments.yml}. The extensions {@code .properties},
     * {@code .json}, {@code .toml}, {@code .xml} and {@code .txt} select those formats. Any other entry is YAML.
     */
    String name();

    /** The entry's content. */
    String content();
}
