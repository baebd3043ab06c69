/** The {@code store txn} command and its parsers for the text and JSON forms of a transaction. */
@NullMarked
package dev.store.cli.txn;

import org.jspecify.annotations.NullMarked;
