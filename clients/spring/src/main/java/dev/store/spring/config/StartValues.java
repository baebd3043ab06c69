package dev.store.spring.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The values that only a start applies: those of {@linkplain PropertiesBean#fixed fixed} beans, the {@code @Value} injections of
 * singletons, the active profiles, and most {@link FrameworkSettings}. Create it before the first refresh.
 */
final class StartValues {
    private static final String APPLICATION = "the application";

    /** A value that its holder has not taken. The holder is usually the class of a bean. */
    record Missed(String holder, String key) {}

    private final ConfigurableApplicationContext context;
    private final DetachedEnvironment started;

    StartValues(ConfigurableApplicationContext context) {
        this.context = context;
        this.started = comparableEnvironment();
    }

    /** Without its source, a random value stays a placeholder, and so equals itself. */
    private DetachedEnvironment comparableEnvironment() {
        DetachedEnvironment copy = DetachedEnvironment.copyOf(context.getEnvironment());
        copy.getPropertySources().remove("random");
        copy.setIgnoreUnresolvableNestedPlaceholders(true);
        return copy;
    }

    /** Returns what a restart would change, with the new values. They may be secret. */
    Map<Missed, String> missed() {
        DetachedEnvironment now = comparableEnvironment();
        Map<Missed, String> missed = new HashMap<>();
        Set<String> keys = new HashSet<>(now.keys());
        keys.addAll(started.keys());
        keys.removeIf(key -> Objects.equals(now.getProperty(key), started.getProperty(key)));
        List<PropertiesBean> beans = PropertiesBean.all(context);
        FrameworkSettings framework = new FrameworkSettings(context);
        for (String key : keys) {
            String value = String.valueOf(now.getProperty(key));
            List<PropertiesBean> binding =
                    beans.stream().filter(bean -> bean.binds(key)).toList();
            binding.stream()
                    .filter(PropertiesBean::fixed)
                    .forEach(bean -> missed.put(new Missed(bean.className(), key), value));
            if (framework.needsRestart(key, binding)) {
                missed.put(new Missed(APPLICATION, key), value);
            }
        }
        addInjections(now, missed);
        Set<String> profiles = new TreeSet<>(List.of(now.getActiveProfiles()));
        if (!profiles.equals(new TreeSet<>(List.of(started.getActiveProfiles())))) {
            missed.put(new Missed(APPLICATION, "spring.profiles.active"), profiles.toString());
        }
        return missed;
    }

    private void addInjections(DetachedEnvironment now, Map<Missed, String> missed) {
        var beans = context.getBeanFactory();
        for (String name : beans.getBeanDefinitionNames()) {
            Object singleton = beans.getSingleton(name);
            if (singleton == null) {
                continue;
            }
            Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(singleton));
            for (ValueInjection injection : ValueInjection.of(beans, name, type)) {
                if (injection.differs(now, started)) {
                    String expression = injection.expression();
                    missed.put(new Missed(type.getName(), expression), now.resolvePlaceholders(expression));
                }
            }
        }
    }
}
