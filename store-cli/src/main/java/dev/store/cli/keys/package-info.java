/**
 * The key-value commands: {@code store get}, {@code put}, {@code del}, {@code range}, {@code watch} and
 * {@code compact}.
 */
@NullMarked
package dev.store.cli.keys;

import org.jspecify.annotations.NullMarked;
