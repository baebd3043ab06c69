/** The {@code store config} commands, which manage versioned configuration entries, schemas and canary releases. */
@NullMarked
package dev.store.cli.configuration;

import org.jspecify.annotations.NullMarked;
