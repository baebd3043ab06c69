import java.util.List;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application that prints its configuration and its own discovered instances whenever they change. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
public class Client {
    private final Environment environment;
    private final DiscoveryClient services;
    private List<String> found = List.of();

    public Client(Environment environment, DiscoveryClient services) {
        this.environment = environment;
        this.services = services;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Client.class, arguments);
    }

    @EventListener({ApplicationReadyEvent.class, RefreshScopeRefreshedEvent.class})
    public void configured() {
        System.out.println("greeting " + environment.getProperty("greeting"));
    }

    @Scheduled(fixedDelay = 200)
    public void look() {
        List<String> now =
                services
                        .getInstances(Objects.requireNonNull(environment.getProperty("spring.application.name")))
                        .stream()
                        .map(instance -> "port " + instance.getPort())
                        .toList();
        if (!now.equals(found)) {
            found = now;
            System.out.println("found " + now);
        }
    }
}
