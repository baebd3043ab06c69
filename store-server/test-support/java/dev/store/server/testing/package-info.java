/** Test support: in-process clusters, fakes, fuzzing and certificates. */
@NullMarked
package dev.store.server.testing;

import org.jspecify.annotations.NullMarked;
