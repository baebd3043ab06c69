/** The framework that all commands share: base classes, common options, error reporting and exit codes. */
@NullMarked
package dev.store.cli.command;

import org.jspecify.annotations.NullMarked;
