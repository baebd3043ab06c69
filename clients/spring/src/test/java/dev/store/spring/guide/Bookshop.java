package dev.store.spring.guide;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Serves a greeting from Store's configuration, and calls the service "stock". */
@SpringBootApplication
public class Bookshop {
    public static void main(String[] arguments) {
        SpringApplication.run(Bookshop.class, arguments);
    }

    @Bean
    @LoadBalanced // The host of a URL is the name of a service.
    RestClient.Builder balancedClient() {
        return RestClient.builder();
    }

    @RestController
    @RefreshScope // Spring replaces this bean when the configuration changes.
    static class Pages {
        private final RestClient client;
        private final String greeting;

        Pages(RestClient.Builder builder, @Value("${greeting}") String greeting) {
            this.client = builder.build();
            this.greeting = greeting;
        }

        @GetMapping("/greeting")
        public String greeting() {
            return greeting + "\n";
        }

        @GetMapping("/stock")
        public String stock() {
            return "stock says: "
                    + client.get().uri("http://stock/greeting").retrieve().body(String.class);
        }
    }
}
