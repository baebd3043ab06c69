package dev.store.api.access;

import dev.store.api.v1.NamespaceUse;

/**
 * A namespace with its quota and usage.
 *
 * @param name its name
 * @param limits its quota
 * @param used its current usage
 */
public record Namespace(String name, Amounts limits, Amounts used) {
    static Namespace of(NamespaceUse use) {
        return new Namespace(use.getNamespace(), Amounts.of(use.getQuota()), Amounts.of(use.getUsed()));
    }
}
