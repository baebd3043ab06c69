package dev.store.spring.config;

import java.util.Objects;
import java.util.StringJoiner;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;

/** Describes why a refresh has failed. */
final class Failures {
    private static final int MAX_CAUSES = 16;

    private Failures() {}

    static String describe(RuntimeException failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        String text = Objects.toString(failure.getMessage(), "");
        boolean namesCause = cause.getMessage() != null && !text.isBlank() && text.contains(cause.getMessage());
        return namesCause ? text : cause + "; " + text;
    }

    /** Spring's messages quote values. The result has only the types, the bean, the property and the place of the failure. */
    static RuntimeException withoutMessages(RuntimeException failure) {
        StringJoiner text =
                new StringJoiner(", caused by ", "", "; the messages are withheld, because they could quote a secret");
        StackTraceElement[] place = failure.getStackTrace();
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            String subject = "";
            if (cause instanceof BindException bind) {
                subject = " for the property " + bind.getName();
            } else if (cause instanceof BeanCreationException creation) {
                subject = " for the bean " + creation.getBeanName();
            }
            text.add(cause.getClass().getName() + subject);
            place = cause.getStackTrace();
        }
        RuntimeException withheld = new IllegalStateException(text.toString());
        withheld.setStackTrace(place);
        return withheld;
    }
}
