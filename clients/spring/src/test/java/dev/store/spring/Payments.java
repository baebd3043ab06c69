package dev.store.spring;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** A small Spring Boot application with refreshable properties, which the starter's tests run. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableConfigurationProperties({Payments.Limits.class, Payments.FixedLimits.class})
class Payments {
    private final Limits limits;
    private final BlockingQueue<Integer> changes = new LinkedBlockingQueue<>();

    Payments(Limits limits) {
        this.limits = limits;
    }

    /** The application's configuration properties. */
    @ConfigurationProperties("limits")
    static class Limits {
        private int max;
        private String currency = "";

        public int getMax() {
            return max;
        }

        public void setMax(int max) {
            this.max = max;
        }

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            this.currency = currency;
        }
    }

    /** The same settings as a record, which Spring Cloud cannot refresh. */
    @ConfigurationProperties("limits")
    record FixedLimits(int max) {}

    /** The way to keep a record current that docs/reference/spring.md recommends. */
    @Bean
    @RefreshScope
    Supplier<FixedLimits> currentLimits(Environment environment) {
        FixedLimits bound = Binder.get(environment).bindOrCreate("limits", FixedLimits.class);
        return () -> bound;
    }

    @EventListener
    void refreshed(RefreshScopeRefreshedEvent event) {
        changes.add(limits.getMax());
    }

    Limits limits() {
        return limits;
    }

    /** Returns the maximum amount after the next refresh, and fails if there is none. */
    int nextMax() throws InterruptedException {
        Integer max = changes.poll(30, TimeUnit.SECONDS);
        if (max == null) {
            throw new AssertionError("no change within 30 s");
        }
        return max;
    }
}
