/** Traffic policies as they are understood, for every face and guest that steers calls by them. */
@NullMarked
package dev.store.server.core.traffic;

import org.jspecify.annotations.NullMarked;
