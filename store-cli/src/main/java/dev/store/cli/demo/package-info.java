/** The {@code store demo} command, which runs a small payment system of real processes against a running cluster. */
@NullMarked
package dev.store.cli.demo;

import org.jspecify.annotations.NullMarked;
