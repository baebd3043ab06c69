package dev.store.server.consul.request;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.KeySelector;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.discovery.directory.Instances;
import java.util.List;

/**
 * The permissions of one request's caller. Routes use them to choose calls that the caller may make, and to filter what they read
 * from this member's memory.
 *
 * @param caller in the namespace of the request
 * @param granted what the caller's roles allow; everything if access control is off. Calls are chosen by this, so that observe mode
 *     sees the same calls as enforce mode
 * @param enforced what is enforced; everything unless the mode is enforce. Responses are filtered by this
 */
public record ConsulPermissions(Caller caller, PermissionSet granted, PermissionSet enforced) {
    /** The namespace of the request, never empty. */
    public String namespace() {
        return caller.namespace();
    }

    /** A key and its companion keys: one span if the caller's permissions cover it, otherwise the two parts. */
    public List<KeySelector> selectors(ByteString key) {
        KeySelector whole = CompanionKeys.withKey(key);
        KeySelector alone = CompanionKeys.only(key);
        boolean reads = mayRead(alone);
        boolean writes = mayWrite(alone);
        return (reads || writes) && reads == mayRead(whole) && writes == mayWrite(whole)
                ? List.of(whole)
                : List.of(alone, CompanionKeys.companionsOf(key));
    }

    public boolean mayRead(KeySelector keys) {
        return granted.allows(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace(), NameRange.of(keys)));
    }

    public boolean mayWrite(KeySelector keys) {
        return granted.allows(RequiredPermission.write(AccessKind.ACCESS_KIND_KEYS, namespace(), NameRange.of(keys)));
    }

    /** Whether a response may show these keys. */
    public boolean mayReturn(KeySelector keys) {
        return enforced.allows(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace(), NameRange.of(keys)));
    }

    /** Whether an action on a service would be allowed. */
    public boolean allows(AccessAction action, String service) {
        return enforced.allows(new RequiredPermission(
                List.of(action), AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameRange.of(service)));
    }

    public boolean mayWriteNodes() {
        return granted.allows(
                RequiredPermission.write(AccessKind.ACCESS_KIND_SERVICES, namespace(), NameRange.of(Instances.NODES)));
    }

    public boolean mayReadAllServices() {
        return granted.allows(RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace(), NameRange.ALL));
    }

    /** Whether the caller may know that a service exists. */
    public boolean mayKnowOf(String service) {
        return enforced.allows(
                RequiredPermission.any(AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameRange.of(service)));
    }

    /** Whether a response may show the sessions of every team. */
    public boolean seesAllSessions() {
        return mayReturn(CompanionKeys.prefix(ByteString.EMPTY));
    }
}
