package dev.store.server.configuration.content.format;

import dev.store.api.Limits;
import java.util.ArrayDeque;
import tools.jackson.databind.JsonNode;

/** Limits the size and depth of a tree while it is built, so that aliases cannot expand small content without bound. */
final class TreeSize {
    private int values;

    /** Counts one value. */
    void add() throws ContentParser.Malformed {
        if (++values > Limits.CONFIG_CONTENT_VALUES) {
            throw new ContentParser.Malformed("more than " + Limits.CONFIG_CONTENT_VALUES + " values", 0, 0);
        }
    }

    static void depth(int depth) throws ContentParser.Malformed {
        if (depth > Limits.CONFIG_CONTENT_DEPTH) {
            throw new ContentParser.Malformed("nested more than " + Limits.CONFIG_CONTENT_DEPTH + " levels deep", 0, 0);
        }
    }

    private record Placed(JsonNode node, int depth) {}

    /** Checks an existing tree, without recursion. */
    static void check(JsonNode root) throws ContentParser.Malformed {
        TreeSize size = new TreeSize();
        ArrayDeque<Placed> left = new ArrayDeque<>();
        left.add(new Placed(root, 0));
        while (!left.isEmpty()) {
            Placed placed = left.pop();
            size.add();
            depth(placed.depth);
            for (JsonNode child : placed.node) {
                left.push(new Placed(child, placed.depth + 1));
            }
        }
    }
}
