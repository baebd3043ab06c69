package dev.store.bench.cluster;

import java.util.List;
import java.util.Map;

/**
 * The command that starts a node.
 *
 * @param words the program and its arguments
 * @param environment variables to add to the environment of this process
 */
record NodeCommand(List<String> words, Map<String, String> environment) {
    NodeCommand {
        words = List.copyOf(words);
        environment = Map.copyOf(environment);
    }
}
