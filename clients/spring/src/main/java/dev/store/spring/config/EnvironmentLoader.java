package dev.store.spring.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.support.EnvironmentPostProcessorApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Builds the environment that the application would have if it started now. Spring Cloud's own refresh replaces property
 * sources by name, and neither removes nor moves them. It also starts from the active profiles, so none can be deactivated.
 *
 * <p>An <em>initial</em> source existed before Spring Boot's post-processors ran, and is their input again. A <em>loaded</em>
 * source is their output, and is replaced. Any other source, such as a {@code @PropertySource}, keeps its place.
 */
final class EnvironmentLoader {
    /** Spring Boot moves these sources to the end after the post-processors. */
    private static final List<String> LAST = List.of("applicationInfo", "defaultProperties");

    private final ConfigurableBootstrapContext bootstrap;
    private final SpringApplication application;
    private final Set<String> initial = new HashSet<>();
    private final Set<String> loaded = ConcurrentHashMap.newKeySet();
    private final String[] activeProfiles;
    private final String[] defaultProfiles;

    EnvironmentLoader(
            ConfigurableBootstrapContext bootstrap,
            SpringApplication application,
            ConfigurableEnvironment environment) {
        this.bootstrap = bootstrap;
        this.application = application;
        this.activeProfiles = environment.getActiveProfiles();
        this.defaultProfiles = environment.getDefaultProfiles();
        environment.getPropertySources().forEach(source -> initial.add(source.getName()));
    }

    /** Spring Boot binds {@code spring.main} to the application only after it has loaded the configuration. */
    boolean isWebApplication(Binder binder) {
        return binder.bind("spring.main.web-application-type", WebApplicationType.class)
                        .orElse(application.getWebApplicationType())
                != WebApplicationType.NONE;
    }

    /** Records the sources that the post-processors have added at the start. */
    void started(ConfigurableEnvironment environment) {
        environment.getPropertySources().stream()
                .map(PropertySource::getName)
                .filter(name -> !initial.contains(name))
                .forEach(loaded::add);
    }

    /**
     * Reads all files and imports again.
     *
     * @param retained the names of further sources that the post-processors get as input
     */
    DetachedEnvironment load(ConfigurableEnvironment live, List<String> retained) {
        List<PropertySource<?>> present = DetachedEnvironment.sources(live);
        List<PropertySource<?>> input = present.stream()
                .filter(source -> initial.contains(source.getName()) || retained.contains(source.getName()))
                .toList();
        DetachedEnvironment fresh = DetachedEnvironment.of(input, activeProfiles, defaultProfiles);
        new EnvironmentPostProcessorApplicationListener()
                .onApplicationEvent(
                        new ApplicationEnvironmentPreparedEvent(bootstrap, application, new String[0], fresh));
        MutablePropertySources output = fresh.getPropertySources();
        LAST.stream().map(output::get).filter(Objects::nonNull).forEach(output::addLast);

        // Property sources are equal if their names are.
        List<PropertySource<?>> sources = new ArrayList<>();
        for (PropertySource<?> source : DetachedEnvironment.sources(fresh)) {
            if (!input.contains(source)) {
                loaded.add(source.getName());
            }
            if (!isOther(source)) {
                sources.add(input.contains(source) ? input.get(input.indexOf(source)) : source);
            }
        }
        insertOthers(present, sources);
        return DetachedEnvironment.of(sources, fresh.getActiveProfiles(), fresh.getDefaultProfiles());
    }

    /** A source that was at the top stays there, and any other stays just above its successor. */
    private void insertOthers(List<PropertySource<?>> present, List<PropertySource<?>> sources) {
        long top = present.stream().takeWhile(this::isOther).count();
        int position = sources.size();
        for (int i = present.size() - 1; i >= 0; i--) {
            PropertySource<?> source = present.get(i);
            if (isOther(source)) {
                sources.add(i < top ? 0 : position, source);
            } else if (sources.contains(source)) {
                position = sources.indexOf(source);
            }
        }
    }

    private boolean isOther(PropertySource<?> source) {
        return !initial.contains(source.getName()) && !loaded.contains(source.getName());
    }
}
