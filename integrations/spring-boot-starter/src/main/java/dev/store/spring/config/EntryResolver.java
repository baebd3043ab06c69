package dev.store.spring.config;

import dev.store.api.configuration.Identity;
import dev.store.spring.StoreProperties;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.bootstrap.BootstrapContextClosedEvent;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * What {@code spring.config.import=store:…} names: {@code store:} the entries of the application in the usual group,
 * {@code store:GROUP/} in another one, {@code store:GROUP/NAME} one entry.
 */
final class EntryResolver implements ConfigDataLocationResolver<EntryResource>, Ordered {
    private static final String PREFIX = "store:";
    private static final String SHARED = "application";

    /** The last one counts for most. */
    private static final List<String> ENDINGS = List.of("", ".json", ".yaml", ".yml", ".properties");

    /** One instance, so that the bootstrap context calls it once however many imports add it. */
    private static final ApplicationListener<BootstrapContextClosedEvent> KEEP_BOOTSTRAP = EntryResolver::keepBootstrap;

    @Override
    public int getOrder() {
        // Before the one for files, which takes whatever is left.
        return 0;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    @Override
    public List<EntryResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        context.getBootstrapContext().addCloseListener(KEEP_BOOTSTRAP);
        if (!EnabledPreview.isEnabled(context)) {
            return List.of(EntryResource.NONE);
        }
        share(context);
        String named = location.getNonPrefixedValue(PREFIX);
        return named.isEmpty() || named.endsWith("/")
                ? List.of(resource(context, location, List.of("")))
                : List.of(new EntryResource(List.of(named), location.isOptional(), true));
    }

    @Override
    public List<EntryResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        if (!EnabledPreview.isEnabled(context)) {
            return List.of();
        }
        String named = location.getNonPrefixedValue(PREFIX);
        List<String> suffixes = new ArrayList<>();
        profiles.getAccepted().forEach(profile -> suffixes.add("-" + profile));
        return !suffixes.isEmpty() && (named.isEmpty() || named.endsWith("/"))
                ? List.of(resource(context, location, suffixes))
                : List.of();
    }

    private static EntryResource resource(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, List<String> suffixes) {
        ConfigProperties settings = settings(context.getBinder());
        String named = location.getNonPrefixedValue(PREFIX);
        String group = named.isEmpty() ? settings.group() + "/" : named;
        List<String> applications = new ArrayList<>(List.of(SHARED));
        String own = application(context.getBinder(), settings);
        if (!own.equals(SHARED)) {
            applications.add(own);
        }
        List<String> entries = new ArrayList<>();
        for (String suffix : suffixes) {
            for (String application : applications) {
                ENDINGS.forEach(ending -> entries.add(group + application + suffix + ending));
            }
        }
        return new EntryResource(entries, location.isOptional(), false);
    }

    private static ConfigProperties settings(Binder binder) {
        return binder.bindOrCreate("store.config", ConfigProperties.class);
    }

    private static String application(Binder binder, ConfigProperties settings) {
        String name = settings.name();
        return name != null
                ? name
                : binder.bind("spring.application.name", String.class).orElse(SHARED);
    }

    /** One client, and one subscription for each import, for the start and for whatever follows. */
    private static void share(ConfigDataLocationResolverContext context) {
        ConfigurableBootstrapContext bootstrap = context.getBootstrapContext();
        if (bootstrap.isRegistered(FollowedEntries.class)) {
            return;
        }
        Binder binder = context.getBinder();
        bootstrap.register(FollowedEntries.class, InstanceSupplier.from(() -> {
            StoreProperties store = binder.bindOrCreate("store", StoreProperties.class);
            ConfigProperties settings = settings(binder);
            return new FollowedEntries(store.connect(), settings, identity(binder, store, settings));
        }));
        bootstrap.addCloseListener(EntryResolver::promote);
    }

    private static Identity identity(Binder binder, StoreProperties store, ConfigProperties settings) {
        String id = settings.instance();
        Identity identity = Identity.of(id != null ? id : application(binder, settings) + "/" + host());
        if (!store.zone().isEmpty()) {
            identity = identity.label("zone", store.zone());
        }
        for (var label : settings.labels().entrySet()) {
            identity = identity.label(label.getKey(), label.getValue());
        }
        return identity;
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private static void promote(BootstrapContextClosedEvent event) {
        var beans = event.getApplicationContext().getBeanFactory();
        beans.registerSingleton(
                "storeFollowedEntries",
                Objects.requireNonNull(event.getBootstrapContext().get(FollowedEntries.class)));
    }

    /** Lets a refresh of the configuration reuse the subscriptions, and the decision whether Store is enabled. */
    private static void keepBootstrap(BootstrapContextClosedEvent event) {
        var beans = event.getApplicationContext().getBeanFactory();
        if (beans.getBeanNamesForType(ConfigurableBootstrapContext.class, true, false).length == 0) {
            beans.registerSingleton("storeBootstrapContext", event.getBootstrapContext());
        }
    }
}
