/** The Spring Boot starter for Store: its properties, and the client that all its parts share. */
@NullMarked
package dev.store.spring;

import org.jspecify.annotations.NullMarked;
