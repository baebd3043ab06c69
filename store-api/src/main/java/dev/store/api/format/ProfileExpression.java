package dev.store.api.format;

import dev.store.api.Internal;
import java.util.Collection;
import java.util.StringTokenizer;

/** Evaluates a Spring profile expression, such as {@code prod & !(eu | us)}. Mixing {@code &} and {@code |} needs parentheses. */
@Internal
public final class ProfileExpression {
    private static final int MAX_DEPTH = 50;
    private static final String OPERATORS = "()&|!";

    private final Collection<String> profiles;
    private final StringTokenizer tokens;
    private String token = "";

    private ProfileExpression(String expression, Collection<String> profiles) {
        this.profiles = profiles;
        tokens = new StringTokenizer(expression, OPERATORS, true);
        next();
    }

    /**
     * Evaluates an expression for the active profiles.
     *
     * @throws IllegalArgumentException if the expression is malformed
     */
    public static boolean matches(String expression, Collection<String> profiles) {
        ProfileExpression parser = new ProfileExpression(expression, profiles);
        boolean matches = parser.sequence(0);
        require(parser.token.isEmpty());
        return matches;
    }

    private void next() {
        do {
            token = tokens.hasMoreTokens() ? tokens.nextToken().trim() : "";
        } while (token.isEmpty() && tokens.hasMoreTokens());
    }

    private boolean accept(String operator) {
        if (!token.equals(operator)) {
            return false;
        }
        next();
        return true;
    }

    private boolean sequence(int depth) {
        boolean matches = operand(depth);
        String operator = token.equals("&") ? "&" : "|";
        while (accept(operator)) {
            while (accept(operator)) {
                // Spring also accepts && and ||.
            }
            boolean right = operand(depth);
            matches = operator.equals("&") ? matches && right : matches || right;
        }
        return matches;
    }

    private boolean operand(int depth) {
        require(depth <= MAX_DEPTH);
        if (accept("!")) {
            return !operand(depth + 1);
        }
        if (accept("(")) {
            boolean inner = sequence(depth + 1);
            require(accept(")"));
            return inner;
        }
        require(!token.isEmpty() && !OPERATORS.contains(token) && token.chars().noneMatch(Character::isWhitespace));
        boolean matches = profiles.contains(token);
        next();
        return matches;
    }

    private static void require(boolean wellFormed) {
        if (!wellFormed) {
            throw new IllegalArgumentException("malformed profile expression");
        }
    }
}
