/** The {@code store service} commands for service registration and discovery. */
@NullMarked
package dev.store.cli.services;

import org.jspecify.annotations.NullMarked;
