/** Memory limits for open calls, large responses and socket buffers, and the overall memory budget of a member. */
@NullMarked
package dev.store.server.kernel.memory;

import org.jspecify.annotations.NullMarked;
