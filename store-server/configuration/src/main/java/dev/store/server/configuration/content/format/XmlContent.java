package dev.store.server.configuration.content.format;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.Locator;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.ext.DefaultHandler2;

/**
 * Validates UTF-8 XML. A document type is accepted, as MyBatis and Logback files have one, but its DTD is never loaded.
 * Declarations inside it are rejected, because they can make a small document expand without bound.
 */
final class XmlContent {
    private XmlContent() {}

    /** The encoding declaration (XML 1.0, section 4.3.3). */
    private static final Pattern DECLARED =
            Pattern.compile("<\\?xml\\s[^>]{0,200}?\\sencoding\\s*=\\s*['\"]([A-Za-z][A-Za-z0-9._-]{0,40})['\"]");

    static void check(String text) throws ContentParser.Malformed {
        checkDeclaredEncoding(text);
        try {
            SAXParserFactory factory = SAXParserFactory.newInstance();
            factory.setNamespaceAware(true);
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            factory.setFeature("http://xml.org/sax/features/external-general-entities", false);
            factory.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
            SAXParser parser = factory.newSAXParser();
            LimitHandler handler = new LimitHandler();
            parser.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
            parser.setProperty("http://xml.org/sax/properties/declaration-handler", handler);
            parser.parse(new InputSource(new StringReader(text)), handler);
        } catch (SAXParseException e) {
            throw new ContentParser.Malformed(
                    String.valueOf(e.getMessage()), Math.max(0, e.getLineNumber()), Math.max(0, e.getColumnNumber()));
        } catch (SAXException e) {
            throw e.getException() instanceof ContentParser.Malformed reason
                    ? reason
                    : new ContentParser.Malformed(String.valueOf(e.getMessage()), 0, 0);
        } catch (ParserConfigurationException | IOException e) {
            throw new IllegalStateException("the XML parser of this JDK cannot be configured securely", e);
        }
    }

    /** Rejects a declared encoding that does not match the bytes, because readers would decode the wrong characters. */
    private static void checkDeclaredEncoding(String text) throws ContentParser.Malformed {
        Matcher declared = DECLARED.matcher(text);
        if (declared.lookingAt() && !sameBytes(text, declared.group(1))) {
            throw new ContentParser.Malformed(
                    "declared as " + declared.group(1) + ", but saved as UTF-8", 1, declared.start(1) + 1);
        }
    }

    private static boolean sameBytes(String text, String encoding) {
        try {
            Charset charset = Charset.forName(encoding);
            return charset.equals(StandardCharsets.UTF_8)
                    || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), text.getBytes(charset));
        } catch (IllegalArgumentException | UnsupportedOperationException e) {
            return false;
        }
    }

    private static final class LimitHandler extends DefaultHandler2 {
        private final TreeSize size = new TreeSize();
        private int depth;
        private @Nullable Locator position;

        @Override
        public void setDocumentLocator(Locator locator) {
            position = locator;
        }

        @Override
        public void internalEntityDecl(String name, String value) throws SAXException {
            throw declaration();
        }

        @Override
        public void externalEntityDecl(String name, String publicId, String systemId) throws SAXException {
            throw declaration();
        }

        @Override
        public void attributeDecl(String element, String name, String type, String mode, String value)
                throws SAXException {
            throw declaration();
        }

        @Override
        public void elementDecl(String name, String model) throws SAXException {
            throw declaration();
        }

        private SAXException declaration() {
            return new SAXParseException(
                    "declarations inside DOCTYPE are not supported; publish the file with the type text", position);
        }

        @Override
        public void startElement(String uri, String localName, String name, Attributes attributes) throws SAXException {
            try {
                size.add();
                TreeSize.depth(++depth);
            } catch (ContentParser.Malformed e) {
                throw new SAXException(e);
            }
        }

        @Override
        public void endElement(String uri, String localName, String name) {
            depth--;
        }

        @Override
        public void error(SAXParseException e) throws SAXException {
            throw e;
        }

        @Override
        public void fatalError(SAXParseException e) throws SAXException {
            throw e;
        }
    }
}
