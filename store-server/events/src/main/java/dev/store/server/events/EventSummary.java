package dev.store.server.events;

import com.google.common.base.CaseFormat;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ChangeEventOrBuilder;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.HealthStatus;
import java.util.List;
import java.util.Locale;

/** Puts an event into words, once for the command line, the console and notifications. */
final class EventSummary {
    private static final int MAX_DETAIL_CHARS = 1_000;

    private EventSummary() {}

    /** @param event its summary holds the detail that only the decoder knows, such as the changed fields of a policy */
    static String of(ChangeEventOrBuilder event) {
        String verb = words(event.getAction().getValueDescriptor());
        String what = switch (event.getKind()) {
            case EVENT_KIND_KEY -> "Key " + verb;
            case EVENT_KIND_SERVICE -> event.hasInstance() ? instance(event) : service(event);
            case EVENT_KIND_HEALTH -> health(event);
            case EVENT_KIND_CONFIG -> configuration(event, verb);
            case EVENT_KIND_TRAFFIC -> release(event, "Traffic policy", verb);
            case EVENT_KIND_LOCK -> lock(event, verb);
            case EVENT_KIND_ACCESS -> access(event, verb);
            case EVENT_KIND_REGION -> region(event, verb);
            case EVENT_KIND_UNSPECIFIED, UNRECOGNIZED -> verb;
        };
        String override = event.getConfig().getReview().getOverrideReason();
        return what
                + (event.getSummary().isEmpty() ? "" : ": " + shortened(event.getSummary(), MAX_DETAIL_CHARS))
                + (override.isEmpty() ? "" : ", overriding an approval rule: " + override);
    }

    /** A constant without the name of its type, such as "canary started". */
    static String words(EnumValueDescriptor constant) {
        String type = CaseFormat.UPPER_CAMEL.to(
                CaseFormat.UPPER_UNDERSCORE, constant.getType().getName());
        return constant.getName().replace(type + "_", "").replace('_', ' ').toLowerCase(Locale.ROOT);
    }

    static String shortened(String text, int chars) {
        return text.codePointCount(0, text.length()) <= chars
                ? text
                : text.substring(0, text.offsetByCodePoints(0, chars));
    }

    private static boolean isDeletion(ChangeEventOrBuilder event) {
        return event.getAction() == EventAction.EVENT_ACTION_DELETED;
    }

    private static String subject(ChangeEventOrBuilder event) {
        ChangeEvent.InstanceDetails instance = event.getInstance();
        return event.getName().equals("/nodes")
                ? "Node " + instance.getNode()
                : "Instance " + instance.getId() + " on " + instance.getNode();
    }

    private static String instance(ChangeEventOrBuilder event) {
        ChangeEvent.InstanceDetails instance = event.getInstance();
        String verb = switch (event.getAction()) {
            case EVENT_ACTION_CREATED -> "registered at " + instance.getAddress();
            case EVENT_ACTION_DELETED -> "deregistered";
            case EVENT_ACTION_DRAINED -> "drained";
            case EVENT_ACTION_UNDRAINED -> "stopped draining";
            default -> "updated";
        };
        int before = weight(instance.getPreviousWeight());
        int now = weight(instance.getWeight());
        return subject(event) + " " + verb
                + (instance.hasPreviousWeight() && before != now ? ", weight " + before + " to " + now : "");
    }

    private static int weight(int stored) {
        return stored == 0 ? 100 : stored;
    }

    private static String service(ChangeEventOrBuilder event) {
        if (isDeletion(event)) {
            return "Service deleted";
        }
        return event.getPart().equals("policy") ? "Service policy updated" : "Callers moved: " + event.getPart();
    }

    private static String health(ChangeEventOrBuilder event) {
        ChangeEvent.InstanceDetails instance = event.getInstance();
        if (!instance.getCheck().equals(ServiceEvents.HEARTBEAT)) {
            return subject(event) + ": check " + instance.getCheck() + " is "
                    + words(instance.getStatus().getValueDescriptor());
        }
        return subject(event)
                + (instance.getStatus() == HealthStatus.HEALTH_STATUS_PASSING
                        ? " sends heartbeats again"
                        : " missed its heartbeats");
    }

    private static String configuration(ChangeEventOrBuilder event, String verb) {
        ChangeRequest request = event.getConfig().getRequest();
        return switch (event.getPart()) {
            case "request" ->
                "Change request " + request.getId() + " " + verb
                        + (request.getTargetsCount() > 1 ? ", for " + request.getTargetsCount() + " targets" : "");
            case "schema" -> "Schema " + verb;
            case "retention" -> "Retention policy " + verb;
            case "rule" -> "Approval rule " + (event.getName().isEmpty() ? "of the namespace " : "") + verb;
            default -> release(event, "Entry", verb);
        };
    }

    private static String release(ChangeEventOrBuilder event, String noun, String verb) {
        String version = "version " + event.getConfig().getVersion();
        return switch (event.getAction()) {
            case EVENT_ACTION_PUBLISHED -> noun + " published as " + version;
            case EVENT_ACTION_ROLLED_BACK ->
                noun + " rolled back to version " + event.getConfig().getFromVersion() + ", as " + version;
            case EVENT_ACTION_CANARY_STARTED -> "Canary release of " + version + " started";
            case EVENT_ACTION_CANARY_UPDATED -> "Canary release of " + version + " has a new rule";
            case EVENT_ACTION_CANARY_REJECTED -> "Canary " + version + " rejected by a subscriber";
            case EVENT_ACTION_CANARY_PROMOTED -> "Canary " + version + " promoted";
            case EVENT_ACTION_CANARY_ABORTED -> "Canary release of " + version + " aborted";
            default -> noun + " " + verb;
        };
    }

    private static String lock(ChangeEventOrBuilder event, String verb) {
        ChangeEvent.LockDetails lock = event.getLock();
        return switch (event.getPart()) {
            case "barrier" -> lock.getOwner() + " " + verb + " the barrier";
            case "latch" -> "Latch " + verb + (isDeletion(event) ? "" : ", count " + lock.getRemaining());
            default ->
                lock.getOwner()
                        + switch (event.getAction()) {
                            case EVENT_ACTION_JOINED -> " requested the lock";
                            case EVENT_ACTION_LEFT -> " gave up the lock";
                            default -> " published a new value";
                        }
                        + ", token " + lock.getToken();
        };
    }

    private static String access(ChangeEventOrBuilder event, String verb) {
        List<String> roles = event.getAccess().getRolesList();
        String withRoles = isDeletion(event)
                ? ""
                : roles.isEmpty() ? ", without roles" : ", with the roles " + String.join(", ", roles);
        return switch (event.getPart()) {
            case "mode" ->
                "Access control set to " + words(event.getAccess().getMode().getValueDescriptor());
            case "user" -> "User " + verb + withRoles;
            case "token" -> "Token " + (isDeletion(event) ? "revoked" : verb) + withRoles;
            case "namespace" -> "Namespace " + verb;
            case "role" -> "Role " + verb;
            default -> "Quota " + verb;
        };
    }

    private static String region(ChangeEventOrBuilder event, String verb) {
        return switch (event.getPart()) {
            case "link" -> "Link " + verb;
            case "import" -> "Import " + verb;
            case "home" -> "The group has a new home";
            default -> isDeletion(event) ? "Evacuation ended" : "Region evacuated";
        };
    }
}
