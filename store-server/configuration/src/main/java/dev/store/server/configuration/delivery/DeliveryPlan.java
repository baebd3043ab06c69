package dev.store.server.configuration.delivery;

import dev.store.api.v1.ConfigChangeKind;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import org.jspecify.annotations.Nullable;

/**
 * The versions of an entry to send to a subscriber: an optional range of old versions, then the version that it should
 * run now.
 *
 * @param from the first old version to send; 0 if there are none. Canary versions in the range are skipped.
 * @param to the last old version to send
 * @param version the version to send after them; null if there is none
 * @param number its number; 0 means that the entry no longer exists for the subscriber
 * @param kind the reason for sending it; null if nothing is sent
 */
record DeliveryPlan(
        long from,
        long to,
        @Nullable EntryVersion version,
        long number,
        @Nullable ConfigChangeKind kind) {
    private static final DeliveryPlan NOTHING = new DeliveryPlan(0, 0, null, 0, null);

    /** Why a delivery is being planned. */
    enum Trigger {
        /** The entry changed. Every change is planned individually. */
        CHANGED,
        /** The subscription starts. */
        BEGIN,
        /** Changes were dropped because the subscriber was too slow, or because the view was reloaded. */
        LAGGED
    }

    /**
     * Plans the delivery.
     *
     * @param state the current state of the entry
     * @param instance the subscribing instance
     * @param known the version that the subscriber has; null if none
     */
    static DeliveryPlan of(EntryState state, CanaryCandidate instance, @Nullable Long known, Trigger occasion) {
        EntryVersion target = state.versionFor(instance);
        if (target == null) {
            return absent(known);
        }
        if (known == null) {
            // A subscriber that never had the entry need not learn of its deletion.
            return target.deleted()
                    ? NOTHING
                    : switch (occasion) {
                        case CHANGED -> now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT);
                        case BEGIN -> now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_PRESENT);
                        case LAGGED -> now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_LAGGED);
                    };
        }
        if (target.number() == known) {
            return NOTHING;
        }
        if (target.number() < known) {
            return now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_REVERTED);
        }
        return switch (occasion) {
            case CHANGED -> now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT);
            case LAGGED -> now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_LAGGED);
            case BEGIN -> catchUp(state, target, known);
        };
    }

    /** Plans the delivery of an entry that does not exist for the subscriber. */
    static DeliveryPlan absent(@Nullable Long known) {
        return known == null || known == 0
                ? NOTHING
                : new DeliveryPlan(0, 0, null, 0, ConfigChangeKind.CONFIG_CHANGE_KIND_REVERTED);
    }

    private static DeliveryPlan catchUp(EntryState state, EntryVersion target, long known) {
        if (known + 1 < state.record().getFirstKept()) {
            return now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_GAP);
        }
        // The target version is not read from the history, which skips canary versions.
        long last = Math.min(target.number() - 1, state.record().getNewestVersion());
        return known + 1 > last
                ? now(target, ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT)
                : new DeliveryPlan(known + 1, last, target, target.number(), ConfigChangeKind.CONFIG_CHANGE_KIND_NEXT);
    }

    private static DeliveryPlan now(EntryVersion target, ConfigChangeKind kind) {
        return new DeliveryPlan(0, 0, target, target.number(), kind);
    }

    boolean nothing() {
        return kind == null;
    }
}
