package dev.store.spring;

import dev.store.api.client.LiveResource;
import dev.store.api.client.StoreClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

/** Creates the equivalent of {@link StoreHealthIndicator} for Spring Boot 3, whose health types are in another package. */
final class Boot3HealthIndicator implements FactoryBean<Object> {
    static final String TYPE = "org.springframework.boot.actuate.health.HealthIndicator";

    private final ClusterProbe probe;

    Boot3HealthIndicator(StoreClient client, ObjectProvider<LiveResource> resources) {
        this.probe = new ClusterProbe(client, resources);
    }

    @Override
    public Class<?> getObjectType() {
        return ClassUtils.resolveClassName(TYPE, getClass().getClassLoader());
    }

    @Override
    public Object getObject() {
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {getObjectType()}, this::invoke);
    }

    private Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "health" -> up(method.getReturnType());
            case "equals" -> proxy == arguments[0];
            case "hashCode", "toString" -> method.invoke(this);
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
    }

    private Object up(Class<?> health) throws ReflectiveOperationException {
        Object builder = health.getMethod("up").invoke(null);
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, probe.details());
        return builder.getClass().getMethod("build").invoke(builder);
    }
}
