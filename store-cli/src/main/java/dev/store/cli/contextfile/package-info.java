/** The contexts file, which holds saved connection profiles. */
@NullMarked
package dev.store.cli.contextfile;

import org.jspecify.annotations.NullMarked;
