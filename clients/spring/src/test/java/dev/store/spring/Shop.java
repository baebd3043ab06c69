package dev.store.spring;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.autoconfigure.task.TaskExecutionProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;
import org.springframework.util.Assert;
import reactor.core.publisher.Flux;

/** An application without a web server that has one bean of each kind that takes configuration. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class,
    StoreAutoConfiguration.class
})
@EnableConfigurationProperties({
    Shop.Settings.class,
    Shop.Fixed.class,
    SslProperties.class,
    TaskExecutionProperties.class
})
@PropertySource("classpath:shop-defaults.properties")
class Shop {
    /** Properties with defaults, a list, and a map and a nested bean without setters. */
    @ConfigurationProperties("shop")
    static class Settings {
        private int max = 10;
        private List<String> hosts = List.of("default");
        private final Map<String, String> rates = new ConcurrentSkipListMap<>();
        private final Pool pool = new Pool();

        public int getMax() {
            return max;
        }

        public void setMax(int max) {
            this.max = max;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        public Map<String, String> getRates() {
            return rates;
        }

        public Pool getPool() {
            return pool;
        }

        @Override
        public String toString() {
            return max + " " + hosts + " " + rates + " " + pool.getSize();
        }
    }

    /** A class that knows nothing of Spring. */
    static class Pool {
        private int size = 1;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }
    }

    /** Properties that only a start reads. */
    @ConfigurationProperties("fixed")
    record Fixed(int size, @Name("other") Map<String, String> renamed, Nested nested) {
        record Nested(List<String> hosts) {}
    }

    /** A resource that can exist only once. */
    record Connection(AtomicBoolean open, int port) implements LongSupplier, AutoCloseable {
        @Override
        public long getAsLong() {
            return port;
        }

        @Override
        public void close() {
            open.set(false);
        }
    }

    /** Like Spring Cloud Gateway's locator, it reports an invalid route only to a subscriber. */
    record Routes(Settings settings) {
        public Flux<URI> getRoutes() {
            return Flux.fromIterable(settings.getHosts()).map(URI::create);
        }
    }

    private final AtomicBoolean connected = new AtomicBoolean();

    @Bean
    @ConfigurationProperties("spare")
    Pool spare() {
        Pool pool = new Pool();
        pool.setSize(50);
        return pool;
    }

    @Bean
    @ConfigurationProperties("fixed.nested.pool")
    Pool belowARecord() {
        return new Pool();
    }

    @Bean
    @ConfigurationProperties("server.pool")
    Pool amongSpringsSettings() {
        return new Pool();
    }

    /** Stands for a connection pool, which Spring Cloud does not refresh. */
    @Bean
    @ConfigurationProperties("never")
    Pool neverRefreshed() {
        return new Pool();
    }

    /** Stands for a bean that replaces an auto-configured one. */
    @Bean
    @RefreshScope
    Supplier<String> threadNames(TaskExecutionProperties tasks, @Value("${spring.own:}") String suffix) {
        String name = tasks.getThreadNamePrefix() + suffix;
        return () -> name;
    }

    @Bean
    @RefreshScope
    IntSupplier fee(@Value("${fee}") int fee, Settings settings) {
        Assert.isTrue(fee <= settings.getMax(), "the fee exceeds the maximum");
        return () -> fee;
    }

    @Bean
    @RefreshScope
    LongSupplier connection(@Value("${port:1}") int port) {
        Assert.isTrue(port > 0, "cannot connect");
        Assert.state(connected.compareAndSet(false, true), "already connected");
        return new Connection(connected, port);
    }

    @Bean
    Duration singleton(@Value("${pause:1s}") Duration pause) {
        return pause;
    }

    @Bean
    Routes routeDefinitionRouteLocator(Settings settings) {
        return new Routes(settings);
    }
}
