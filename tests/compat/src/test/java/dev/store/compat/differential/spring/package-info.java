/** Compares Store's Spring Cloud Config endpoint and the Spring Boot starter with the real Config Server. */
@NullMarked
package dev.store.compat.differential.spring;

import org.jspecify.annotations.NullMarked;
