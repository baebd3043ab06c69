package dev.store.bench.cluster;

import java.util.List;
import java.util.Map;

/**
 * The command that starts a node.
 *
 * @param arguments the program and its arguments
 * @param environment variables to add to the environment of this process
 */
record NodeCommand(List<String> arguments, Map<String, String> environment) {
    NodeCommand {
        arguments = List.copyOf(arguments);
        environment = Map.copyOf(environment);
    }
}
