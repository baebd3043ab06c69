package dev.store.spring.discovery;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} when the discovery clients would return something new, at most once a second. Spring Cloud
 * Gateway rebuilds its routes on that event. The comparison uses the state of the watches, and makes no network call.
 */
final class HeartbeatPublisher implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatPublisher.class);

    private final BalancerCache services;
    private final ApplicationEventPublisher events;
    private final AtomicLong count = new AtomicLong();
    private volatile BalancerCache.@Nullable State published;
    private volatile @Nullable ScheduledExecutorService thread;

    HeartbeatPublisher(BalancerCache services, ApplicationEventPublisher events) {
        this.services = services;
        this.events = events;
    }

    @Override
    public void start() {
        ScheduledExecutorService started = DaemonThread.named("store-discovery-events");
        thread = started;
        var _ = started.scheduleWithFixedDelay(this::publishIfChanged, 1, 1, TimeUnit.SECONDS);
    }

    private void publishIfChanged() {
        BalancerCache.State now = services.state();
        if (!now.equals(published)) {
            published = now;
            try {
                events.publishEvent(new HeartbeatEvent(this, count.incrementAndGet()));
            } catch (RuntimeException e) {
                LOG.warn("a listener of HeartbeatEvent has failed", e);
            }
        }
    }

    @Override
    public void stop() {
        ScheduledExecutorService stopped = thread;
        thread = null;
        if (stopped != null) {
            stopped.shutdown();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }
}
