/** The contexts file, which holds saved connection profiles. */
@NullMarked
package dev.store.cli.known;

import org.jspecify.annotations.NullMarked;
