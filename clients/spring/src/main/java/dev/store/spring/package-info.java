/**
 * The Spring Boot starter for Store: its properties, and the client that all its parts share.
 *
 * <ul>
 *   <li>{@code config} imports entries
 *   <li>{@code discovery} registers and finds services
 * </ul>
 */
@NullMarked
package dev.store.spring;

import org.jspecify.annotations.NullMarked;
