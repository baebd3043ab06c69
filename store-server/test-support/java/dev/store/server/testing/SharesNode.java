package dev.store.server.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Marks the subclasses of {@link OneNode} that take turns on the same node. Their tests must read and write only their own
 * names. They must leave no instance or lease that expires later, and must not change access control, quotas or the history.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ResourceLock("shared node")
public @interface SharesNode {}
