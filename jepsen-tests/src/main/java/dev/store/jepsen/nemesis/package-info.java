/** The nemesis and its faults. Each fault supplies evidence that it took effect. */
@NullMarked
package dev.store.jepsen.nemesis;

import org.jspecify.annotations.NullMarked;
