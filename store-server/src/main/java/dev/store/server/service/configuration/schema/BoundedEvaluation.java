package dev.store.server.service.configuration.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.annotation.Annotations;
import dev.store.api.Limits;
import dev.store.server.service.configuration.schema.JsonSchema.Violation;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/**
 * One validation, in bounded memory. Every value may violate every rule, and the validator would keep each error.
 *
 * <p>A keyword such as {@code anyOf} or {@code not} installs a list of its own for the errors of a branch. The verdict
 * depends only on whether that list is empty, so all errors but one can be dropped.
 */
final class BoundedEvaluation extends ExecutionContext {
    /** The most violations that are reported. */
    private static final int MAX_VIOLATIONS = 100;

    /** A generous size for an error with its paths, which can be long. */
    private static final long ERROR_BYTES = 16 << 10;

    private static final long MAX_ERROR_BYTES = 2 * MAX_VIOLATIONS * ERROR_BYTES;

    /** Each failed branch takes a reference until its keyword completes, and recursion multiplies the branches. */
    private static final int MAX_FAILED_BRANCHES = 2_000_000;

    /** Stands for errors whose details were dropped. */
    private static final Error OMITTED =
            Error.builder().message("does not satisfy the schema").build();

    private final List<Violation> violations = new ArrayList<>();
    private final Annotations annotations = new BoundedAnnotations();
    private final Errors reported = new Errors(new ArrayList<>(), 0, 0);
    private Errors current = reported;

    private static final class LimitReached extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LimitReached() {
            super(null, null, false, false);
        }
    }

    private BoundedEvaluation(Schema schema) {
        super(schema.createExecutionContext().getExecutionConfig());
    }

    /** Returns the first violations of the content. */
    static List<Violation> violations(Schema schema, JsonNode content) {
        BoundedEvaluation evaluation = new BoundedEvaluation(schema);
        try {
            schema.validate(evaluation, content, OutputFormat.DEFAULT);
        } catch (LimitReached e) {
            // Report the violations found so far.
        }
        return evaluation.violations;
    }

    @Override
    public List<Error> getErrors() {
        return current;
    }

    /** Receives a new list when a keyword begins its branches, and the enclosing list when the keyword completes. */
    @Override
    public void setErrors(List<Error> errors) {
        current = errors instanceof Errors enclosing ? enclosing : new Errors(errors, current.bytes, current.count);
    }

    @Override
    public void addError(Error error) {
        current.add(error);
    }

    @Override
    public Annotations getAnnotations() {
        return annotations;
    }

    @SuppressWarnings("ReferenceEquality")
    private void report(Error error) {
        if (error != OMITTED) {
            violations.add(new Violation(
                    shortened(error.getInstanceLocation().toString()),
                    shortened(error.getMessage()),
                    Objects.requireNonNullElse(error.getProperty(), "")));
        } else if (violations.isEmpty()) {
            violations.add(new Violation("", error.getMessage()));
        }
    }

    /** Truncates a reason, which can quote arbitrarily long parts of the schema or content. */
    private static String shortened(String text) {
        return text.length() <= Limits.CONFIG_TEXT_CHARACTERS
                ? text
                : text.substring(0, Limits.CONFIG_TEXT_CHARACTERS - 1) + "…";
    }

    private static long sizeBytes(Error error) {
        long bytes = ERROR_BYTES;
        for (Object argument : Objects.requireNonNullElse(error.getArguments(), new Object[0])) {
            bytes += argument instanceof String text ? 2L * text.length() : 0;
        }
        return bytes;
    }

    /** A view of one of the validator's lists that limits what is added to it. */
    private final class Errors extends AbstractList<Error> {
        private final List<Error> list;

        // Both include the enclosing lists, and the earlier branches, whose errors the keyword keeps elsewhere.
        private long bytes;
        private int count;

        Errors(List<Error> list, long bytes, int count) {
            this.list = list;
            this.bytes = bytes;
            this.count = count;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean add(Error error) {
            if (this == reported) {
                report(error);
                list.add(OMITTED);
                if (list.size() == MAX_VIOLATIONS) {
                    throw new LimitReached();
                }
            } else if (bytes < MAX_ERROR_BYTES) {
                bytes += sizeBytes(error);
                list.add(error);
            } else if (list.isEmpty()) {
                if (++count > MAX_FAILED_BRANCHES) {
                    throw new IllegalStateException("more than " + MAX_FAILED_BRANCHES + " nested branches fail");
                }
                list.add(OMITTED);
            }
            return true;
        }

        @Override
        public Error get(int index) {
            return list.get(index);
        }

        @Override
        public int size() {
            return list.size();
        }
    }
}
