package peer;

import java.util.Scanner;
import java.util.stream.Collectors;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;

/** A Spring application that answers the commands {@code greeting}, {@code services} and {@code list SERVICE}. */
@SpringBootApplication
public class SpringDriver {
    /** A bean that Spring creates again when the configuration changes. */
    @Component
    @RefreshScope
    public static class Greeting {
        @Value("${greeting}")
        private String text;

        public String text() {
            return text;
        }
    }

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(SpringDriver.class, arguments)) {
            Scanner input = new Scanner(System.in);
            while (input.hasNextLine()) {
                System.out.println("reply " + run(context, input.nextLine().split(" ")));
            }
        }
    }

    private static String run(ConfigurableApplicationContext context, String[] words) {
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        return switch (words[0]) {
            case "greeting" -> context.getBean(Greeting.class).text();
            case "services" -> String.join(",", discovery.getServices());
            case "list" ->
                discovery.getInstances(words[1]).stream()
                        .map(instance -> instance.getHost() + ":" + instance.getPort())
                        .sorted()
                        .collect(Collectors.joining(","));
            default -> throw new IllegalArgumentException(words[0]);
        };
    }
}
