/** Tests that span several protocols, such as that an instance registered through one is visible through all others. */
@NullMarked
package dev.store.server.crossprotocol;

import org.jspecify.annotations.NullMarked;
