package dev.store.server.configuration.content.format;

import dev.store.api.Limits;
import dev.store.api.text.YamlErrors;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Parses YAML 1.2, within the limits of {@link BoundedParser} and {@link BoundedComposer}. */
final class YamlContent {
    static final LoadSettings SETTINGS = LoadSettings.builder()
            .setLabel("content")
            .setSchema(new CoreSchema())
            .setAllowNonScalarKeys(true)
            // Aliases are limited by counting the values that they expand to.
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .setCodePointLimit(Limits.CONFIG_CONTENT_BYTES)
            .build();

    private YamlContent() {}

    /** Parses the content into its {@link #tree}. */
    static @Nullable JsonNode parse(String text) throws ContentParser.Malformed {
        return tree(documents(text));
    }

    /** The only document, or a {@link ProfileTree}; null for any other sequence of documents. */
    static @Nullable JsonNode tree(List<JsonNode> documents) {
        return switch (documents.size()) {
            case 0 -> NullNode.getInstance();
            case 1 -> documents.getFirst();
            default -> ProfileTree.of(documents);
        };
    }

    /** Parses each document into a tree. */
    static List<JsonNode> documents(String text) throws ContentParser.Malformed {
        return documents(text, false);
    }

    /** The first document, with numbers and booleans as {@link dev.store.server.configuration.content.rules.WrittenScalar}s. */
    static JsonNode parseAsWritten(String text) throws ContentParser.Malformed {
        return documents(text, true).stream().findFirst().orElse(NullNode.getInstance());
    }

    static List<JsonNode> documents(String text, boolean asWritten) throws ContentParser.Malformed {
        try {
            
            List<JsonNode> documents = new ArrayList<>();
            YamlTree tree = new YamlTree(asWritten);
            BoundedComposer composer = new BoundedComposer(SETTINGS, text);
            while (composer.hasNext()) {
                documents.add(tree.of(composer.next()));
            }
            return documents;
        } catch (BoundedParser.Refused e) { throw e.reason; } catch (MarkedYamlEngineException e) {
            Mark mark = e.getProblemMark().orElse(null);
            String problem = e.getProblem() == null ? String.valueOf(e.getMessage()) : e.getProblem();
            throw mark == null
                    ? new ContentParser.Malformed(problem, 0, 0)
                    : new ContentParser.Malformed(problem, mark.getLine() + 1, mark.getColumn() + 1);
        } catch (YamlEngineException | NumberFormatException e) {
            throw new ContentParser.Malformed(YamlErrors.describe(e), 0, 0);
        }
    }

    
}
