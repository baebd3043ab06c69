package dev.store.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.QualifierAnnotationAutowireCandidateResolver;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AutowireCandidateResolver;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;

/** A field or a parameter of a bean that has the annotation {@code @Value}. */
record ValueInjection(DependencyDescriptor point, String expression) {
    private static final AutowireCandidateResolver ANNOTATIONS = new QualifierAnnotationAutowireCandidateResolver();

    static List<ValueInjection> of(ConfigurableListableBeanFactory live, String name, Class<?> type) {
        List<ValueInjection> injections = new ArrayList<>();
        for (DependencyDescriptor point : injectionPoints(live, name, type)) {
            if (ANNOTATIONS.getSuggestedValue(point) instanceof String expression) {
                injections.add(new ValueInjection(point, expression));
            }
        }
        return injections;
    }

    boolean differs(Environment one, Environment other) {
        return !one.resolvePlaceholders(expression).equals(other.resolvePlaceholders(expression));
    }

    private static List<DependencyDescriptor> injectionPoints(
            ConfigurableListableBeanFactory live, String name, Class<?> type) {
        List<DependencyDescriptor> points = new ArrayList<>();
        List<Executable> executables = new ArrayList<>();
        Method factory = ((RootBeanDefinition) live.getMergedBeanDefinition(name)).getResolvedFactoryMethod();
        try {
            executables.addAll(factory == null ? List.of(type.getDeclaredConstructors()) : List.of(factory));
            ReflectionUtils.doWithMethods(
                    type,
                    executables::add,
                    method -> method.isAnnotationPresent(Value.class) || method.isAnnotationPresent(Autowired.class));
            ReflectionUtils.doWithFields(
                    type,
                    field -> points.add(new DependencyDescriptor(field, true)),
                    field -> field.isAnnotationPresent(Value.class));
        } catch (IllegalStateException | LinkageError e) {
            // The class refers to an optional library that is missing.
            return List.of();
        }
        for (Executable executable : executables) {
            for (int i = 0; i < executable.getParameterCount(); i++) {
                points.add(new DependencyDescriptor(MethodParameter.forExecutable(executable, i), true));
            }
        }
        return Collections.unmodifiableList(points);
    }

    /** Whether the expression has a placeholder for this key. */
    boolean names(String key) {
        return expression.contains("${" + key + "}") || expression.contains("${" + key + ":");
    }
}
