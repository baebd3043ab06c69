/** Network faults for the tests of modules that are built before the process harness. */
@NullMarked
package dev.store.network;

import org.jspecify.annotations.NullMarked;
