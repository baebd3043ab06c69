/** Times each route, method and command beside the server that it replaces. The resources in {@code interfaces/} list the requests. */
@NullMarked
package dev.store.bench.interfaces;

import org.jspecify.annotations.NullMarked;
