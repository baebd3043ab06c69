@NullMarked
package dev.store.api.tls;

import org.jspecify.annotations.NullMarked;
