package dev.store.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** The Spring service of the production example. Each payment calls a bank, and the service is healthy while that call works. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableConfigurationProperties(Shop.Bank.class)
@RestController
public class Shop implements HealthIndicator {
    private final RestClient client = RestClient.create();
    private final Bank bank;

    Shop(Bank bank) {
        this.bank = bank;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @GetMapping("/")
    String pay() {
        String result = client.get()
                .uri(bank.url)
                .header("X-Password", bank.password)
                .retrieve()
                .body(String.class);
        return result + ", limit " + bank.limit + "\n";
    }

    @Override
    public Health health() {
        try {
            pay();
            return Health.up().build();
        } catch (RestClientException e) {
            return Health.down(e).build();
        }
    }

    /** The settings that Store keeps current. */
    @ConfigurationProperties("bank")
    public static class Bank {
        private volatile String url = "";
        private volatile String password = "";
        private volatile int limit;

        public void setUrl(String url) {
            System.out.println("received url " + url);
            this.url = url;
        }

        public void setPassword(String password) {
            this.password = password;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }
}
