package dev.store.server.configuration.content.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.annotation.Annotations;
import dev.store.api.Limits;
import dev.store.api.internal.WorkBudget;
import dev.store.server.configuration.content.schema.JsonSchema.Violation;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One validation, in bounded time and memory. Every value may violate every rule, and the validator would keep each error.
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

    private static final long KEYWORD_STEPS = 200;

    /** A verdict is remembered if it took at least this many keywords. */
    private static final int REMEMBERED_KEYWORDS = 32;

    private static final int MAX_VERDICTS = 50_000;

    /** The keywords whose subschemas apply to the children of a value, not to the value itself. */
    private static final Set<String> DESCENDING = Set.of(
            "properties",
            "patternProperties",
            "additionalProperties",
            "unevaluatedProperties",
            "items",
            "prefixItems",
            "additionalItems",
            "unevaluatedItems",
            "contains");

    /** Stands for errors whose details were dropped. */
    private static final Error OMITTED =
            Error.builder().message("does not satisfy the schema").build();

    private final List<Violation> violations = new ArrayList<>();
    private final Annotations annotations = new BoundedAnnotations();
    private final Errors reported = new Errors(new ArrayList<>(), 0, 0);
    private final Map<Use, Boolean> verdicts = new HashMap<>();
    private final boolean remembers;
    private Errors current = reported;
    private long keywords;

    /** A reference and the value that it is applied to. Comparing values by content would take too long. */
    private record Use(RememberedRef reference, JsonNode value) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Use use && reference == use.reference && value == use.value;
        }

        @Override
        public int hashCode() {
            return 31 * System.identityHashCode(reference) + System.identityHashCode(value);
        }
    }

    private static final class LimitReached extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LimitReached() {
            super(null, null, false, false);
        }
    }

    private BoundedEvaluation(Schema schema, boolean remembers) {
        super(schema.createExecutionContext().getExecutionConfig());
        this.remembers = remembers;
    }

    /**
     * Returns the first violations of the content.
     *
     * @param remembers whether each reference always has the same target, so that its verdicts can be remembered
     */
    static List<Violation> violations(Schema schema, JsonNode content, boolean remembers) {
        BoundedEvaluation evaluation = new BoundedEvaluation(schema, remembers);
        try {
            schema.validate(evaluation, content, OutputFormat.DEFAULT);
        } catch (LimitReached e) {
            // Report the violations found so far.
        }
        return evaluation.violations;
    }

    /** The validator calls this before each keyword. */
    @Override
    public void evaluationPathAddLast(String token) {
        keywords++;
        WorkBudget.spend(KEYWORD_STEPS);
        super.evaluationPathAddLast(token);
    }

    /** Evaluates a reference, unless its verdict on this value is known and nothing else is needed. */
    void once(RememberedRef reference, JsonNode value, Runnable evaluation) {
        Use use = new Use(reference, value);
        Boolean valid = verdicts.get(use);
        if (valid != null && (valid || !current.isReported()) && !needsAnnotations()) {
            if (!valid) {
                current.add(OMITTED);
            }
            return;
        }
        long keywordsBefore = keywords;
        long errorsBefore = current.offered;
        evaluation.run();
        if (remembers && keywords - keywordsBefore >= REMEMBERED_KEYWORDS) {
            if (verdicts.size() == MAX_VERDICTS) {
                verdicts.clear();
            }
            verdicts.put(use, current.offered == errorsBefore);
        }
    }

    /** Whether an enclosing schema of the same value will ask which of its properties or items were evaluated. */
    private boolean needsAnnotations() {
        // Each open schema is evaluating one keyword.
        Iterator<Schema> schemas = getEvaluationSchema().descendingIterator();
        Iterator<Object> open = getEvaluationSchemaPath().descendingIterator();
        while (schemas.hasNext() && !(open.next() instanceof String keyword && DESCENDING.contains(keyword))) {
            JsonNode schema = schemas.next().getSchemaNode();
            if (schema.has("unevaluatedProperties") || schema.has("unevaluatedItems")) {
                return true;
            }
        }
        return false;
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

        /** Includes the errors that were dropped. */
        private long offered;

        Errors(List<Error> list, long bytes, int count) {
            this.list = list;
            this.bytes = bytes;
            this.count = count;
        }

        @SuppressWarnings("ReferenceEquality")
        boolean isReported() {
            return this == reported;
        }

        @Override
        public boolean add(Error error) {
            offered++;
            if (isReported()) {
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
