package dev.store.spring.config;

import dev.store.api.format.JsonComments;
import java.util.HexFormat;

/**
 * Rewrites valid JSON so that Spring Boot's parser for YAML 1.1 reads the same values. That parser rejects comments, an escaped slash,
 * tabs between tokens and a line break before a colon, and it rejects or folds some characters outside ASCII.
 */
final class JsonAsYaml {
    private JsonAsYaml() {}

    static String of(String content) {
        String json = JsonComments.blank(content);
        StringBuilder yaml = new StringBuilder(json.length());
        boolean inString = false;
        boolean escaped = false;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (escaped) {
                yaml.append(c == '/' ? "" : "\\").append(c);
                escaped = false;
            } else if (c == '\\') {
                escaped = true;
            } else if (c > '~') {
                yaml.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else if (c == ':' && !inString) {
                while (!yaml.isEmpty() && yaml.charAt(yaml.length() - 1) <= ' ') {
                    yaml.setLength(yaml.length() - 1);
                }
                yaml.append(c);
            } else {
                inString ^= c == '"';
                yaml.append(c == '\t' ? ' ' : c);
            }
        }
        return yaml.toString();
    }
}
