/** Spring Cloud integration for service registration, discovery and load balancing. */
@NullMarked
package dev.store.spring.discovery;

import org.jspecify.annotations.NullMarked;
