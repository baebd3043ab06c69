package check;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** An application that registers itself with Eureka, and reports the instances that it discovers. */
@SpringBootApplication
@RestController
public class Check {
    private final DiscoveryClient discovery;

    Check(DiscoveryClient discovery) {
        this.discovery = discovery;
    }

    public static void main(String[] args) {
        SpringApplication.run(Check.class, args);
    }

    @GetMapping("/instances/{service}")
    List<String> instances(@PathVariable("service") String service) {
        return discovery.getInstances(service).stream()
                .map(instance -> instance.getHost() + ":" + instance.getPort())
                .sorted()
                .toList();
    }
}
