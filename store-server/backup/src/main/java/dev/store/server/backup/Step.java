package dev.store.server.backup;

import java.io.IOException;

/** A piece of work on a target. */
interface Step {
    void run() throws IOException;
}
