/** Traffic policies: told, followed and explained. What they say is read beneath, in {@code steering}. */
@NullMarked
package dev.store.server.service.traffic;

import org.jspecify.annotations.NullMarked;
