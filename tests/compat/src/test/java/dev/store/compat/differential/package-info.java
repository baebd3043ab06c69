/**
 * Differential tests: the same requests go to Store and to the real server whose protocol it implements, and the results are
 * compared. This package has the shared parts, and each subpackage has the tests of one interface.
 */
@NullMarked
package dev.store.compat.differential;

import org.jspecify.annotations.NullMarked;
