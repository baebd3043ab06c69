/** The checkers. Each is a pure function of a recorded history, and verifies one guarantee. */
@NullMarked
package dev.store.jepsen.checker;

import org.jspecify.annotations.NullMarked;
