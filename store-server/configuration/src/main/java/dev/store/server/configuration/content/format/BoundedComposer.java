package dev.store.server.configuration.content.format;

import dev.store.api.Limits;
import java.util.List;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** A YAML composer that limits merge keys ({@code <<}). The library copies their entries before {@link TreeSize} can count them. */
final class BoundedComposer extends Composer {
    /** Above the limit on values, because overridden entries count here too. */
    private static final int MAX_MERGED_ENTRIES = 5 * Limits.CONFIG_CONTENT_VALUES;

    private long mergedEntries;

    BoundedComposer(LoadSettings settings, String text) {
        super(settings, new BoundedParser(new ParserImpl(settings, new StreamReader(settings, text))));
    }

    /** Appends one entry to {@code children}. */
    @Override
    protected void composeMappingChildren(List<NodeTuple> children, MappingNode node) {
        super.composeMappingChildren(children, node);
        NodeTuple entry = children.get(children.size() - 1);
        if (!entry.getKeyNode().getTag().equals(Tag.MERGE)) {
            return;
        }
        Node value = entry.getValueNode();
        for (Node source : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
            mergedEntries += 1
                    + (source instanceof MappingNode mapping
                            ? mapping.getValue().size()
                            : 0);
        }
        if (mergedEntries > MAX_MERGED_ENTRIES) {
            throw new YamlEngineException("merge keys copy more than " + MAX_MERGED_ENTRIES + " entries");
        }
    }
}
