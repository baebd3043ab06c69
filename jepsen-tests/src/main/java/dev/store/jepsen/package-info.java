/** The {@code bin/jepsen} command line: Jepsen-style fault-injection tests of real clusters. */
@NullMarked
package dev.store.jepsen;

import org.jspecify.annotations.NullMarked;
