package dev.store.api.access;

import dev.store.api.v1.AccessMode;

/** The enforcement mode of access control. */
public enum Mode {
    /** Every request is allowed. */
    OFF(AccessMode.ACCESS_MODE_OFF),
    /** Every request is allowed, but requests that would be denied are logged and counted. */
    OBSERVE(AccessMode.ACCESS_MODE_OBSERVE),
    /** Access control is enforced. */
    ENFORCE(AccessMode.ACCESS_MODE_ENFORCE),
    /** A mode that this client version does not know. */
    UNKNOWN(AccessMode.UNRECOGNIZED);

    private final AccessMode proto;

    Mode(AccessMode proto) {
        this.proto = proto;
    }

    static Mode of(AccessMode proto) {
        for (Mode value : values()) {
            if (value.proto == proto) {
                return value;
            }
        }
        return UNKNOWN;
    }

    AccessMode toProto() {
        if (this == UNKNOWN) {
            throw new IllegalArgumentException("mode: UNKNOWN (expected: one that this client knows)");
        }
        return proto;
    }
}
