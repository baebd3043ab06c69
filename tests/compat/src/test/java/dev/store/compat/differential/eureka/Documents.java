package dev.store.compat.differential.eureka;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.StringReader;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** Prints responses in a form that can be compared: in sorted order, and without values that depend on a server's clock. */
final class Documents {
    private static final Set<String> TIMES =
            Set.of("registrationTimestamp", "lastRenewalTimestamp", "serviceUpTimestamp", "lastUpdatedTimestamp");

    /** Tests send smaller dirty timestamps than this, so a greater one comes from the server's clock. */
    private static final int CLOCK_DIGITS = 13;

    private Documents() {}

    static String comparable(HttpResponse<String> response) {
        String body = response.body();
        int status = response.statusCode();
        if (status >= 400 && status != 409) {
            // Other error bodies come from Spring and Tomcat.
            return status + (body.startsWith("Missing") || body.startsWith("Mismatched") ? " " + body : "");
        }
        if (body.isEmpty()) {
            return Integer.toString(status);
        }
        String type = response.headers().firstValue("Content-Type").orElse("").replaceFirst(";.*", "");
        return status + " " + type + " "
                + (body.startsWith("<") ? print(parseXml(body)) : print("", JsonParser.parseString(body)));
    }

    /** The instances in a JSON list of applications. */
    static List<JsonObject> instances(JsonObject applications) {
        List<JsonObject> instances = new ArrayList<>();
        for (JsonElement application : applications.getAsJsonArray("application")) {
            application
                    .getAsJsonObject()
                    .getAsJsonArray("instance")
                    .forEach(one -> instances.add(one.getAsJsonObject()));
        }
        return instances;
    }

    static JsonObject applications(HttpResponse<String> response) {
        return JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("applications");
    }

    static String print(String name, JsonElement json) {
        if (json.isJsonArray()) {
            return json.getAsJsonArray().asList().stream()
                    .map(element -> print(name, element))
                    .sorted()
                    .toList()
                    .toString();
        }
        if (json.isJsonObject()) {
            return "{"
                    + json.getAsJsonObject().entrySet().stream()
                            .map(field -> field.getKey() + "=" + print(field.getKey(), field.getValue()))
                            .sorted()
                            .toList()
                    + "}";
        }
        return value(name, json.toString());
    }

    private static String print(Element element) {
        List<String> parts = new ArrayList<>();
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element inner) {
                parts.add(print(inner));
            }
        }
        if (parts.isEmpty()) {
            parts.add(value(element.getTagName(), element.getTextContent()));
        }
        for (int i = 0; i < element.getAttributes().getLength(); i++) {
            parts.add("@" + element.getAttributes().item(i));
        }
        return element.getTagName() + parts.stream().sorted().toList();
    }

    /** Keeps the quotes, so that a number and a string still differ. */
    private static String value(String name, String text) {
        if (TIMES.contains(name)) {
            return text.replaceFirst("[0-9]+", "TIME");
        }
        return name.endsWith("Timestamp") ? text.replaceFirst("[0-9]{" + CLOCK_DIGITS + "}", "TIME") : text;
    }

    private static Element parseXml(String body) {
        try {
            return DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(body)))
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException | IOException e) {
            throw new AssertionError("not XML: " + body, e);
        }
    }
}
