/**
 * Runs a node with all {@code Features}, standalone or embedded: the command line and the checks before a start.
 *
 * <ul>
 *   <li>{@code runtime}: the set-up of the JVM, exit codes and memory watchdogs
 *   <li>{@code warmup}, {@code training}: the warm-up of the request path; the training run for the AOT cache
 *   <li>{@code console}, {@code console.api}, {@code console.openapi}, {@code console.ui}: the JSON API, its OpenAPI
 *       document and the web console's files
 * </ul>
 */
@NullMarked
package dev.store.server.node;

import org.jspecify.annotations.NullMarked;
