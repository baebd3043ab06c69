package peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import tools.jackson.databind.json.JsonMapper;

/**
 * A Spring Boot application that reports its properties. It starts once for each line of the first file, with the words of the
 * line as arguments, and writes one JSON object for each start into the second file.
 */
public class Application {
    public static void main(String[] files) throws IOException {
        List<String> results = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of(files[0]))) {
            results.add(JsonMapper.shared().writeValueAsString(start(line.split("\t"))));
        }
        Files.write(Path.of(files[1]), results);
        System.exit(0);
    }

    private static Map<String, String> start(String[] arguments) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(arguments)) {
            return properties(context.getEnvironment());
        } catch (RuntimeException e) {
            return Map.of("(started)", "false");
        }
    }

    private static Map<String, String> properties(ConfigurableEnvironment environment) {
        Map<String, String> properties = new TreeMap<>();
        properties.put("(profiles)", String.join(",", environment.getActiveProfiles()));
        environment.setIgnoreUnresolvableNestedPlaceholders(true);
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source.getName().matches("(configserver:|store:|Config resource).*")) {
                for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                    properties.put(name, environment.getProperty(name));
                }
            }
        }
        return properties;
    }
}
