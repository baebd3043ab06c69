/** Output formatting: text, tables and JSON. */
@NullMarked
package dev.store.cli.print;

import org.jspecify.annotations.NullMarked;
