package dev.store.compat.differential.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP response of a Config Server or of Store. */
record ConfigResponse(int status, String type, String body) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Pattern FILE = Pattern.compile("/([\\w.-]+)(?:'.*?)?( \\(document #\\d+\\))?$");

    static ConfigResponse send(String method, String url, String accept) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Accept", accept)
                .timeout(Duration.ofMinutes(1))
                .build();
        try {
            var response = HTTP.send(request, java.net.http.HttpResponse.BodyHandlers.ofString(UTF_8));
            String type = response.headers().firstValue("Content-Type").orElse("");
            return new ConfigResponse(response.statusCode(), type.replaceFirst(";.*", ""), response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    static boolean isServed(String url) {
        try {
            return send("GET", url, "*/*").status == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /**
     * The response without the wording of an error, the version, and the location of the repository in the names of sources. The list
     * of profiles, a listed difference, is joined.
     */
    String comparable() {
        if (status != 200) {
            return String.valueOf(status);
        }
        if (!type.endsWith("json") || body.isEmpty()) {
            // YAML has both spellings.
            return type + " " + body.replace(".NaN\n", ".nan\n").replace("\n", "\\n");
        }
        JsonObject json = JsonParser.parseString(body).getAsJsonObject();
        if (json.has("propertySources")) {
            json.remove("version");
            json.addProperty("profiles", json.get("profiles").toString().replace("\",\"", ","));
            for (JsonElement element : json.getAsJsonArray("propertySources")) {
                JsonObject source = element.getAsJsonObject();
                source.addProperty("name", fileName(source.get("name").getAsString()));
            }
        }
        return type + " " + json;
    }

    private static String fileName(String source) {
        Matcher file = FILE.matcher(source.replaceFirst("^.*?Config resource '", ""));
        return file.find() ? file.group(1) + (file.group(2) == null ? "" : file.group(2)) : source;
    }

    /** The text of an error, to explain a difference. */
    String error() {
        return status == 200 ? "" : body;
    }
}
