package dev.store.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/** Passes each request on to the service pay, for FailoverLoadIT. */
@SpringBootApplication
public class SpringCaller {
    public static void main(String[] arguments) {
        SpringApplication.run(SpringCaller.class, arguments);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balancedClient() {
        return RestClient.builder();
    }

    @Bean
    RouterFunction<ServerResponse> routes(RestClient.Builder builder) {
        RestClient client = builder.build();
        return RouterFunctions.route()
                .POST(
                        "/",
                        _ -> ServerResponse.ok()
                                .body(client.post()
                                        .uri("http://pay/")
                                        .retrieve()
                                        .body(String.class)))
                .build();
    }
}
