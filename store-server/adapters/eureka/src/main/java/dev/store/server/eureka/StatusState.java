package dev.store.server.eureka;

import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ReportedCheck;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The status of an instance, and Eureka's rules for changing it. Heartbeats and other checks are not part of it.
 *
 * @param reported the status in the instance's last registration
 * @param current the status that the rules arrived at
 * @param override the status that an operator has set; null if there is none
 * @param drained whether the instance was drained through another interface, which a registration must not undo
 */
record StatusState(
        EurekaStatus reported,
        EurekaStatus current,
        @Nullable EurekaStatus override,
        boolean drained) {
    /** The check through which other interfaces see the status. */
    private static final String CHECK = "eureka";

    /** The state after a first registration. */
    static StatusState first(EurekaStatus reported, @Nullable EurekaStatus override) {
        return new StatusState(reported, decide(reported, override, null), override, false);
    }

    /** Reads the state of any instance. Older releases and other interfaces do not store the current status. */
    static StatusState of(Instance instance) {
        EurekaStatus reported = Objects.requireNonNullElse(stored(instance, EurekaFields.STATUS), EurekaStatus.UP);
        EurekaStatus override = stored(instance, EurekaFields.OVERRIDE);
        EurekaStatus last = Objects.requireNonNullElse(stored(instance, EurekaFields.CURRENT_STATUS), reported);
        EurekaStatus current = decide(last, override, null);
        if (drains(current, override) && !instance.getDraining()) {
            // An operator has turned draining off through another interface.
            EurekaStatus resumed = reported.isHealthy() ? EurekaStatus.UP : reported;
            return new StatusState(reported, resumed, null, false);
        }
        return new StatusState(reported, current, override, instance.getDraining() && !drains(current, override));
    }

    private static @Nullable EurekaStatus stored(Instance instance, String field) {
        String text = EurekaFields.get(instance, field, "");
        return text.isEmpty() ? null : EurekaStatus.of(text);
    }

    /**
     * Eureka's rules, of which the first that matches wins: an instance that says that it cannot serve is believed; an override
     * applies; an instance that is {@code UP} or {@code OUT_OF_SERVICE} stays so; otherwise the instance is believed.
     */
    private static EurekaStatus decide(
            EurekaStatus claimed, @Nullable EurekaStatus override, @Nullable EurekaStatus before) {
        if (!claimed.isHealthy()) {
            return claimed;
        }
        if (override != null) {
            return override;
        }
        return before != null && before.isHealthy() ? before : claimed;
    }

    private static boolean drains(EurekaStatus current, @Nullable EurekaStatus override) {
        return current == EurekaStatus.OUT_OF_SERVICE || (override != null && override != EurekaStatus.UP);
    }

    /**
     * The state after another registration. An override in the registration counts only if there is none yet.
     *
     * @param replicated whether a Eureka server forwarded it, in which case the previous status does not count
     */
    StatusState registeredAgain(StatusState form, boolean replicated) {
        EurekaStatus kept = override == null ? form.override : override;
        return new StatusState(form.reported, decide(form.reported, kept, replicated ? null : current), kept, drained);
    }

    /** The state after an operator has set a status. Eureka records no override for the status that is already shown. */
    StatusState overridden(EurekaStatus value) {
        return value == shown() ? this : new StatusState(reported, value, value, false);
    }

    /**
     * The state after an operator has removed the override.
     *
     * @param value the status from now on; null for the one that the instance reported last
     */
    StatusState overrideRemoved(@Nullable EurekaStatus value) {
        return override == null && !drained
                ? this
                : new StatusState(reported, value == null ? reported : value, null, false);
    }

    EurekaStatus shown() {
        return drained && current == EurekaStatus.UP ? EurekaStatus.OUT_OF_SERVICE : current;
    }

    /** Stores the state, and translates it into the health and draining that other interfaces see. */
    Instance.Builder writeTo(Instance.Builder instance) {
        EurekaFields.set(instance, EurekaFields.STATUS, reported.name());
        EurekaFields.set(instance, EurekaFields.CURRENT_STATUS, current.name());
        EurekaFields.set(instance, EurekaFields.OVERRIDE, override == null ? null : override.name());
        Check check = Check.newBuilder()
                .setName(CHECK)
                .setReported(ReportedCheck.getDefaultInstance())
                .setInitial(current.health())
                .build();
        instance.setDraining(drained || drains(current, override));
        for (int i = 0; i < instance.getChecksCount(); i++) {
            if (instance.getChecks(i).getName().equals(CHECK)) {
                return instance.setChecks(i, check);
            }
        }
        return instance.addChecks(check);
    }
}
