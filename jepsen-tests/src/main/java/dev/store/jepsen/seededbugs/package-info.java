/** Tests of the tests: bugs that are deliberately seeded into the product, and must be detected. */
@NullMarked
package dev.store.jepsen.seededbugs;

import org.jspecify.annotations.NullMarked;
