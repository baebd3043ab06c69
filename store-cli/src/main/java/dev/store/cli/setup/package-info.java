/** The {@code store setup} commands and their file: roles, users' roles, quotas, approval rules and service policies. */
@NullMarked
package dev.store.cli.setup;

import org.jspecify.annotations.NullMarked;
