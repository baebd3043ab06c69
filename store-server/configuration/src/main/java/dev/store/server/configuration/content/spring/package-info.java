/**
 * Parsers that read YAML and properties as Spring Boot does. The Spring Cloud Config adapter serves their results, and the
 * configuration service uses them to detect values that a schema and a Spring application would read differently.
 */
@NullMarked
package dev.store.server.configuration.content.spring;

import org.jspecify.annotations.NullMarked;
