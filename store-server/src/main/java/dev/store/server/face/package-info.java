/** The deprecated module interface, which stays here because a released method signature names it. */
@NullMarked
package dev.store.server.face;

import org.jspecify.annotations.NullMarked;
