/** The scenarios that the Java, Python and Go clients must all pass. clients/README.md describes their drivers. */
@NullMarked
package dev.store.e2e.clients;

import org.jspecify.annotations.NullMarked;
