package dev.store.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Clones of nodes, which run on copies of the originals' data directories. Closing kills and deletes the clones. */
public final class ClonedNodes implements AutoCloseable {
    private final Network network;
    private final Path directory;
    private final List<Node> nodes = new ArrayList<>();

    ClonedNodes(Network network, Path directory) {
        this.network = network;
        this.directory = directory;
    }

    /** The clones, in the order of their originals. */
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    void add(Node original) {
        String place = place(nodes.size());
        Path home = directory.resolve(place);
        try {
            Files.createDirectories(home);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + home, e);
        }
        nodes.add(original.copy(home, network.place(place)));
    }

    @Override
    public void close() {
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).close();
            network.leave(place(i));
        }
        nodes.clear();
        Node.deleteTree(directory);
    }

    private static String place(int number) {
        return "c" + (number + 1);
    }
}
