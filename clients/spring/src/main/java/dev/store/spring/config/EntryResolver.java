package dev.store.spring.config;

import dev.store.api.Limits;
import dev.store.api.client.DefaultInstanceId;
import dev.store.api.configuration.Identity;
import dev.store.spring.StoreProperties;
import dev.store.spring.config.EntryResource.Kind;
import dev.store.spring.discovery.RegisteredName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * Resolves {@code spring.config.import}: {@code store:} is the application's entries in the configured group, {@code store:GROUP/}
 * those in another group, and {@code store:GROUP/NAME} one entry. Inside an entry, a plain file name is another entry of the same
 * group, as it is another file in a Config Server's repository.
 */
final class EntryResolver implements ConfigDataLocationResolver<EntryResource>, Ordered {
    static final String DEFAULT_GROUP = "spring";

    private static final String PREFIX = "store:";
    private static final String SHARED = "application";

    /** In order of increasing precedence. */
    private static final List<String> EXTENSIONS = List.of("", ".toml", ".json", ".yaml", ".yml", ".properties");

    private static final Pattern ENTRY_NAME =
            Pattern.compile("(?!\\.)[\\w.@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");

    /** A file name, with optional hints for format and encoding. They have no effect, because an entry has a type and is UTF-8. */
    private static final Pattern RELATIVE = Pattern.compile("(?:\\./)?([^/:\\[]*)(\\[.*])?");

    @Override
    public int getOrder() {
        // Before the resolver for files, which accepts every location.
        return 0;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX)
                || (context.getParent() instanceof EntryResource
                        && Arrays.stream(location.split())
                                .allMatch(part ->
                                        RELATIVE.matcher(part.getValue()).matches()));
    }

    @Override
    public List<EntryResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        keep(context.getBootstrapContext());
        if (!EnabledPreview.isEnabled(context)) {
            return List.of(EntryResource.NONE);
        }
        share(context);
        List<EntryResource> resources = new ArrayList<>();
        for (ConfigDataLocation part : location.split()) {
            String target = target(context, part);
            resources.add(
                    target.endsWith("/")
                            ? new EntryResource(names(context, target, ""), part.isOptional(), Kind.APPLICATION)
                            : new EntryResource(List.of(target), part.isOptional(), Kind.ENTRY));
        }
        return Collections.unmodifiableList(resources);
    }

    @Override
    public List<EntryResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        if (!EnabledPreview.isEnabled(context)) {
            return List.of();
        }
        Kind kind = profiles.getAccepted().equals(List.of("default")) ? Kind.VARIANTS : Kind.PROFILE_VARIANTS;
        List<EntryResource> resources = new ArrayList<>();
        for (ConfigDataLocation part : location.split()) {
            String target = target(context, part);
            List<String> entries = profiles.getAccepted().stream()
                    .flatMap(profile -> variants(context, part, target, "-" + profile).stream())
                    .toList();
            if (!entries.isEmpty()) {
                resources.add(new EntryResource(entries, part.isOptional(), kind));
            }
        }
        return Collections.unmodifiableList(resources);
    }

    /** Returns {@code GROUP/NAME} for one entry, or {@code GROUP/} for the application's entries. */
    private static String target(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        Matcher relative = RELATIVE.matcher(location.getValue());
        if (context.getParent() instanceof EntryResource parent && relative.matches()) {
            return parent.group() + "/" + relative.group(1);
        }
        String named = location.getNonPrefixedValue(PREFIX);
        return named.isEmpty() ? settings(context.getBinder()).group() + "/" : named;
    }

    private static List<String> variants(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, String target, String suffix) {
        if (target.endsWith("/")) {
            return names(context, target, suffix);
        }
        if (location.hasPrefix(PREFIX)) {
            return List.of();
        }
        int slash = target.indexOf('/') + 1;
        String name = target.substring(slash);
        boolean hinted =
                location.getValue().contains("[.") || location.getValue().contains("[extension");
        int dot = hinted ? -1 : name.lastIndexOf('.');
        String variant = dot < 0 ? name + suffix : name.substring(0, dot) + suffix + name.substring(dot);
        return ENTRY_NAME.matcher(variant).matches() ? List.of(target.substring(0, slash) + variant) : List.of();
    }

    /** Returns the application's entries by rising precedence, without the names that no entry can have. */
    private static List<String> names(ConfigDataLocationResolverContext context, String group, String suffix) {
        String own = application(context.getBinder(), settings(context.getBinder()));
        return Stream.concat(
                        Stream.of(SHARED), Arrays.stream(own.split(",", -1)).map(String::strip))
                .distinct()
                .flatMap(application -> EXTENSIONS.stream().map(extension -> application + suffix + extension))
                .filter(name -> ENTRY_NAME.matcher(name).matches())
                .map(name -> group + name)
                .toList();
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

    /** Registers the client and subscriptions that all imports share, at startup and in later refreshes. */
    private static void share(ConfigDataLocationResolverContext context) {
        ConfigurableBootstrapContext bootstrap = context.getBootstrapContext();
        if (bootstrap.isRegistered(FollowedEntries.class)) {
            return;
        }
        Binder binder = context.getBinder();
        StoreProperties store = binder.bindOrCreate("store", StoreProperties.class);
        ConfigProperties settings = settings(binder);
        FollowedEntries entries = new FollowedEntries(
                store.connect(),
                store.namespace(),
                settings,
                identity(store, settings),
                binder.bind("store.config.cache-secrets", Boolean.class).orElse(false));
        bootstrap.registerIfAbsent(FollowedEntries.class, _ -> entries);
        boolean _ = predictName(bootstrap, binder);
        bootstrap.addCloseListener(closed -> promote(bootstrap, closed.getApplicationContext()));
    }

    /**
     * Names the subscriptions as the application will register, so that a restarted canary instance starts with its canary version.
     * Returns whether the entries that were read under an earlier name must be read again.
     */
    static boolean predictName(ConfigurableBootstrapContext bootstrap, Binder binder) {
        EnvironmentLoader loader = bootstrap.getOrElse(EnvironmentLoader.class, null);
        boolean web = loader != null && loader.isWebApplication(binder);
        String name = RegisteredName.predict(binder, web).orElseGet(() -> processName(binder));
        return Objects.requireNonNull(bootstrap.get(FollowedEntries.class)).startAs(name);
    }

    private static String processName(Binder binder) {
        return DefaultInstanceId.ofProcess(application(binder, settings(binder)), System.getenv());
    }

    private static Identity identity(StoreProperties store, ConfigProperties settings) {
        String id = settings.instance();
        Identity identity = id != null ? Identity.of(id) : Identity.ofApplication();
        if (!store.zone().isEmpty()) {
            identity = identity.label("zone", store.zone());
        }
        for (var label : settings.labels().entrySet()) {
            identity = identity.label(label.getKey(), label.getValue());
        }
        return identity;
    }

    private static void promote(ConfigurableBootstrapContext bootstrap, ConfigurableApplicationContext application) {
        FollowedEntries entries = Objects.requireNonNull(bootstrap.get(FollowedEntries.class));
        var beans = application.getBeanFactory();
        beans.registerSingleton("storeFollowedEntries", entries);
        ((DefaultSingletonBeanRegistry) beans).registerDisposableBean("storeFollowedEntries", entries::close);
        if (bootstrap.isRegistered(EnvironmentLoader.class)) {
            beans.registerSingleton(
                    "storeEnvironmentLoader", Objects.requireNonNull(bootstrap.get(EnvironmentLoader.class)));
        }
        // This listener has the lowest precedence, so the beans in refresh scope have been created too.
        application.addApplicationListener(event -> {
            if (event instanceof ContextRefreshedEvent refreshed
                    && application.equals(refreshed.getApplicationContext())) {
                // The prediction is wrong if the port is random, or if there is no embedded web server.
                entries.started(
                        application,
                        RegisteredName.of(application)
                                .orElseGet(() -> processName(Binder.get(application.getEnvironment()))));
            }
        });
    }

    /** Lets a refresh of the configuration reuse the subscriptions, and the decision whether Store is enabled. */
    private static void keep(ConfigurableBootstrapContext bootstrap) {
        if (bootstrap.isRegistered(ConfigurableBootstrapContext.class)) {
            return;
        }
        bootstrap.register(ConfigurableBootstrapContext.class, _ -> bootstrap);
        bootstrap.addCloseListener(closed -> {
            var beans = closed.getApplicationContext().getBeanFactory();
            if (beans.getBeanNamesForType(ConfigurableBootstrapContext.class, true, false).length == 0) {
                beans.registerSingleton("storeBootstrapContext", bootstrap);
            }
        });
    }
}
