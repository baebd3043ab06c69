package dev.store.server.eureka;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterables;
import com.linecorp.armeria.common.HttpData;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.json.LenientJson;
import java.io.ByteArrayInputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import javax.xml.XMLConstants;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Converts between XML and the tree of Eureka's JSON format. Attributes are fields that start with {@code @}, and the
 * text of an element with attributes is the field {@code $}.
 */
final class EurekaXml {
    private static final int MAX_DEPTH = 16;
    private static final String METADATA = "metadata";

    private EurekaXml() {}

    /** Parses a document into a tree whose only field is the root element. DTDs and external entities are rejected. */
    static JsonNode read(byte[] document) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        // A colon in the name of a metadata entry is not a namespace prefix.
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new ByteArrayInputStream(document));
            while (reader.next() != XMLStreamConstants.START_ELEMENT) {
                if (reader.getEventType() == XMLStreamConstants.DTD) {
                    throw EurekaException.badRequest("XML: a DOCTYPE declaration is not allowed");
                }
            }
            ObjectNode root = JsonNodeFactory.instance.objectNode();
            root.set(reader.getLocalName(), element(reader, 1));
            return root;
        } catch (XMLStreamException e) {
            throw EurekaException.badRequest("XML: cannot be read at line "
                    + (e.getLocation() == null ? 1 : e.getLocation().getLineNumber()));
        }
    }

    private static JsonNode element(XMLStreamReader reader, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw EurekaException.badRequest("XML: more than " + MAX_DEPTH + " levels");
        }
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            fields.put("@" + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        while (true) {
            switch (reader.next()) {
                case XMLStreamConstants.START_ELEMENT -> {
                    String name = reader.getLocalName();
                    fields.set(name, name.equals(METADATA) ? metadata(reader) : element(reader, depth + 1));
                }
                case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA -> text.append(reader.getText());
                case XMLStreamConstants.END_ELEMENT -> {
                    String content = text.toString().strip();
                    if (fields.isEmpty()) {
                        return StringNode.valueOf(content);
                    }
                    if (!content.isEmpty()) {
                        fields.put("$", content);
                    }
                    return fields;
                }
                case XMLStreamConstants.ENTITY_REFERENCE ->
                    throw EurekaException.badRequest("XML: an entity reference is not allowed");
                default -> {
                    // Comments and processing instructions are ignored.
                }
            }
        }
    }

    /** Reads a map of strings. Its names are escaped, and white space in its values counts. */
    private static JsonNode metadata(XMLStreamReader reader) throws XMLStreamException {
        ObjectNode entries = JsonNodeFactory.instance.objectNode();
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                entries.put(XmlNames.decode(reader.getLocalName()), reader.getElementText());
            }
        }
        return entries;
    }

    /** Writes a tree whose only field is the root element, in chunks. It may contain {@linkplain JsonChunks#array lazy arrays}. */
    static Iterator<HttpData> chunks(JsonNode root) {
        Iterator<String> parts = children(root).iterator();
        return new AbstractIterator<>() {
            @Override
            protected @Nullable HttpData computeNext() {
                StringBuilder xml = new StringBuilder();
                while (xml.length() < LargeHttpResponses.BYTES && parts.hasNext()) {
                    xml.append(parts.next());
                }
                return xml.isEmpty() ? endOfData() : HttpData.ofUtf8(xml.toString());
            }
        };
    }

    private static Iterable<String> children(JsonNode parent) {
        return FluentIterable.from(parent.properties())
                .transformAndConcat(field -> parts(field.getKey(), field.getValue()));
    }

    private static Iterable<String> parts(String name, JsonNode value) {
        Iterable<? extends JsonNode> elements = JsonChunks.lazyElements(value);
        if (elements != null) {
            return FluentIterable.from(elements).transformAndConcat(element -> parts(name, element));
        }
        if (Iterables.any(value, JsonNode::isPojo)) {
            return Iterables.concat(List.of("<" + name + ">"), children(value), List.of("</" + name + ">"));
        }
        StringBuilder xml = new StringBuilder();
        write(xml, name, value);
        return List.of(xml.toString());
    }

    private static void write(StringBuilder xml, String name, JsonNode value) {
        if (value.isArray()) {
            value.forEach(each -> write(xml, name, each));
            return;
        }
        if (name.equals(METADATA)) {
            writeMetadata(xml, value);
            return;
        }
        xml.append('<').append(name);
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            if (field.getKey().startsWith("@")) {
                xml.append(' ')
                        .append(field.getKey(), 1, field.getKey().length())
                        .append("=\"");
                escape(xml, LenientJson.text(field.getValue()));
                xml.append('"');
            }
        }
        xml.append('>');
        if (value.isObject()) {
            for (Map.Entry<String, JsonNode> field : value.properties()) {
                if (field.getKey().equals("$")) {
                    escape(xml, LenientJson.text(field.getValue()));
                } else if (!field.getKey().startsWith("@")) {
                    write(xml, elementName(field.getKey()), field.getValue());
                }
            }
        } else {
            escape(xml, LenientJson.text(value));
        }
        xml.append("</").append(name).append('>');
    }

    private static String elementName(String field) {
        return field.equals("overriddenStatus") ? "overriddenstatus" : field;
    }

    private static void writeMetadata(StringBuilder xml, JsonNode entries) {
        xml.append(entries.has("@class") ? "<metadata class=\"java.util.Collections$EmptyMap\">" : "<metadata>");
        for (Map.Entry<String, JsonNode> entry : entries.properties()) {
            // No element can have an empty name.
            if (!entry.getKey().isEmpty() && !entry.getKey().equals("@class")) {
                String name = XmlNames.encode(entry.getKey());
                xml.append('<').append(name).append('>');
                escape(xml, LenientJson.text(entry.getValue()));
                xml.append("</").append(name).append('>');
            }
        }
        xml.append("</metadata>");
    }

    private static void escape(StringBuilder xml, String text) {
        text.codePoints().forEach(point -> {
            switch (point) {
                case '<' -> xml.append("&lt;");
                case '>' -> xml.append("&gt;");
                case '&' -> xml.append("&amp;");
                case '"' -> xml.append("&quot;");
                case '\r' -> xml.append("&#xd;");
                default -> {
                    boolean allowed = point == '\t'
                            || point == '\n'
                            || (point >= ' ' && point < 0xD800)
                            || (point >= 0xE000 && point < 0xFFFE)
                            || point > 0xFFFF;
                    xml.appendCodePoint(allowed ? point : '?');
                }
            }
        });
    }
}
