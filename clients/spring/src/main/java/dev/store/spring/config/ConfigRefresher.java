package dev.store.spring.config;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Refreshes the beans with {@code @ConfigurationProperties} or {@code @RefreshScope} when an entry changes, and warns about
 * values that need a restart.
 */
public final class ConfigRefresher implements ApplicationListener<ApplicationReadyEvent>, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigRefresher.class);

    /** The debounce delay. The imports that one publication changes usually arrive within it, and then need not be asked again. */
    private static final long GATHER_MS = 50;

    private final FollowedEntries entries;
    private final ContextRefresher refresher;
    private volatile @Nullable ConfigurableApplicationContext context;
    private final AtomicBoolean planned = new AtomicBoolean();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread made = new Thread(work, "store-config-refresh");
        made.setDaemon(true);
        return made;
    });

    /** Creates a refresher that starts when the application is ready. */
    public ConfigRefresher(FollowedEntries entries, ContextRefresher refresher) {
        this.entries = entries;
        this.refresher = refresher;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        context = event.getApplicationContext();
        entries.onChange(this::plan);
        if (entries.haveChanged()) {
            plan();
        }
    }

    private void plan() {
        if (!thread.isShutdown() && planned.compareAndSet(false, true)) {
            var _ = thread.schedule(this::refresh, GATHER_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void refresh() {
        planned.set(false);
        ConfigurableApplicationContext running = context;
        if (running == null || !running.isActive()) {
            return;
        }
        try {
            if (!entries.needRefresh()) {
                return;
            }
            Set<String> keys = refreshBeans(running);
            LOG.info("configuration has changed: {}", keys);
            Map<String, Set<String>> missed = new TreeMap<>();
            entries.missed()
                    .forEach(value -> missed.computeIfAbsent(value.holder(), holder -> new TreeSet<>())
                            .add(value.key()));
            missed.forEach((holder, values) -> LOG.warn(
                    "{} keeps its old values of {} until the application restarts; only classes with setters and beans"
                            + " with @RefreshScope are refreshed",
                    holder,
                    values));
        } catch (RuntimeException e) {
            if (running.isActive()) {
                LOG.error("rejected the changed configuration; the application keeps its previous values", e);
            }
        }
    }

    private Set<String> refreshBeans(ConfigurableApplicationContext running) {
        if (refresher instanceof AtomicRefresher) {
            return refresher.refresh();
        }
        if (refresher instanceof LegacyContextRefresher
                && running.getBeanNamesForType(EnvironmentLoader.class).length > 0) {
            // The refresher of Spring Cloud's legacy bootstrap does not read the imports of application.yaml.
            return new AtomicRefresher(
                            running,
                            running.getBean(RefreshScope.class),
                            running.getBean(RefreshAutoConfiguration.RefreshProperties.class),
                            entries,
                            running.getBean(EnvironmentLoader.class))
                    .refresh();
        }
        return entries.attempt(refresher::refresh);
    }

    @Override
    public void destroy() {
        entries.onChange(() -> {});
        thread.shutdownNow();
    }
}
