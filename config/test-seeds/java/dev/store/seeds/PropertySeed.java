package dev.store.seeds;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Gives each jqwik property the seed of {@code -Dstore.seed}, or else a fixed one if the property names none. */
public final class PropertySeed implements AroundPropertyHook {
    private static final String FIXED = "18";

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        String own = context.attributes().seed().orElse(FIXED);
        context.attributes().setSeed(System.getProperty(RandomSeed.PROPERTY, own));
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
