package dev.store.server.configuration.delivery.spring;

import dev.store.api.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns {@code a.b[0]=1} into maps and lists, as the Config Server does for its {@code .yml} and {@code .json} responses. Where a
 * name is both a value and a parent, such as {@code a.b} beside {@code a.b.c}, the longer name keeps its dot: {@code b.c}.
 * The key of a map that is in brackets stays with the name before it: {@code limits[api.example]} is one key.
 */
final class PropertyTree {
    private static final Pattern BRACKETS = Pattern.compile("\\[[^\\[\\]]*+]");
    private static final long ENTRY_BYTES = 90;
    private static final long CONTAINER_BYTES = 140;
    private static final long ITEM_BYTES = 10;

    private final Map<String, Object> root = new LinkedHashMap<>();
    private final Set<String> names;
    private final Set<String> listNames;
    private final ResponseBudget budget;
    private final long extraNodeBytes;
    private long nodes;

    private PropertyTree(Set<String> names, ResponseBudget budget, long extraNodeBytes) {
        requireShallow(names);
        this.names = names;
        this.listNames = PropertyLists.in(names, budget);
        this.budget = budget;
        this.extraNodeBytes = extraNodeBytes;
    }

    /** Builds the tree, and charges {@code extraNodeBytes} for what the caller will allocate for each node. */
    static Map<String, Object> of(Map<String, Object> properties, ResponseBudget budget, long extraNodeBytes) {
        PropertyTree tree = new PropertyTree(properties.keySet(), budget, extraNodeBytes);
        properties.forEach(tree::put);
        return tree.root;
    }

    private static void requireShallow(Set<String> names) {
        long prefixCharacters = 0;
        for (String name : names) {
            long levels = name.chars().filter(c -> c == '.' || c == '[').count();
            prefixCharacters += levels * name.length();
            if (levels > Limits.CONFIG_CONTENT_DEPTH || prefixCharacters > 64L * Limits.CONFIG_TREE_BYTES) {
                throw invalid(name, "is nested too deeply");
            }
        }
    }

    private void put(String name, Object value) {
        List<Object> path = path(name);
        Object parent = root;
        for (int i = 0; i < path.size(); i++) {
            Object step = path.get(i);
            if (i == path.size() - 1) {
                set(parent, step, value, name);
                return;
            }
            boolean list = path.get(i + 1) instanceof Integer;
            Object child = get(parent, step);
            if (child == null) {
                budget.charge(CONTAINER_BYTES);
                child = list ? new ArrayList<>() : new LinkedHashMap<>();
                set(parent, step, child, name);
            } else if (list ? !(child instanceof List) : !(child instanceof Map)) {
                if (!(step instanceof String)) {
                    throw invalid(name, "conflicts with another item of its list");
                }
                set(parent, join(path.subList(i, path.size())), value, name);
                return;
            }
            parent = child;
        }
    }

    /** Splits a name into map keys ({@code String}) and list indexes ({@code Integer}). */
    private List<Object> path(String name) {
        String syntax = withoutMapKeys(name);
        Span literal = literalKey(name, syntax);
        List<Object> path = new ArrayList<>();
        Matcher index = PropertyLists.INDEX.matcher(syntax);
        for (int start = 0; start <= name.length(); start++) {
            int dot = syntax.indexOf('.', start);
            int end = start == literal.start ? literal.end : dot < 0 ? name.length() : dot;
            int keyEnd = start != literal.start && index.region(start, end).find() ? index.start() : end;
            if (keyEnd == start && start < name.length()) {
                throw invalid(name, "has an empty part");
            }
            path.add(name.substring(start, keyEnd));
            for (start = keyEnd; start < end; start = index.end()) {
                if (!index.region(start, end).lookingAt()) {
                    if (name.charAt(start) != '[') {
                        throw invalid(name, "has an invalid list index");
                    }
                    // A key in brackets follows the index without a dot.
                    start--;
                    break;
                }
                path.add(Integer.parseInt(index.group(1)));
            }
        }
        return path;
    }

    /** Overwrites the keys that are in brackets, so that each remaining dot or index is a step of the path. */
    private String withoutMapKeys(String name) {
        return BRACKETS.matcher(name).replaceAll(key -> {
            boolean index = PropertyLists.INDEX.matcher(key.group()).matches()
                    && listNames.contains(name.substring(0, key.start()));
            return index ? key.group() : "_".repeat(key.group().length());
        });
    }

    private record Span(int start, int end) {}

    /** Finds the part of a name that must stay one key, because a shorter name already has a value there. */
    private Span literalKey(String name, String syntax) {
        Span item = new Span(-1, -1);
        for (int i = 1; i < name.length(); i++) {
            char c = syntax.charAt(i);
            if (c != '.' && name.charAt(i) != '[') {
                continue;
            }
            String prefix = name.substring(0, i);
            if (names.contains(prefix) || (c == '.' && listNames.contains(prefix))) {
                boolean first = item.start < 0;
                int start = first ? syntax.lastIndexOf('.', i - 1) + 1 : item.start;
                if (!first || c != '.' || syntax.charAt(i - 1) != ']') {
                    return new Span(start, name.length());
                }
                item = new Span(start, i);
            }
        }
        return item;
    }

    private static String join(List<Object> path) {
        StringBuilder name = new StringBuilder();
        for (Object step : path) {
            name.append(
                    step instanceof Integer
                            ? "[" + step + "]"
                            : (name.isEmpty() || step.toString().startsWith("[") ? "" : ".") + step);
        }
        return name.toString();
    }

    private static @Nullable Object get(Object parent, Object step) {
        if (parent instanceof List<?> list) {
            return (Integer) step < list.size() ? list.get((Integer) step) : null;
        }
        return ((Map<?, ?>) parent).get(step);
    }

    @SuppressWarnings("unchecked")
    private void set(Object parent, Object step, Object value, String name) {
        if (step instanceof Integer index) {
            List<@Nullable Object> list = (List<@Nullable Object>) parent;
            count(Math.max(0, index + 1 - list.size()), ITEM_BYTES, name);
            while (list.size() <= index) {
                list.add(null);
            }
            list.set(index, value);
        } else {
            count(1, ENTRY_BYTES + 2L * step.toString().length(), name);
            ((Map<Object, Object>) parent).put(step, value);
        }
    }

    private void count(int added, long bytesEach, String name) {
        nodes += added;
        if (nodes > 4L * Limits.CONFIG_CONTENT_VALUES) {
            throw invalid(name, "makes the response too large");
        }
        budget.charge(added * (bytesEach + extraNodeBytes));
    }

    private static RuntimeException invalid(String name, String reason) {
        return SpringErrors.badRequest("the property " + name + " " + reason + "; rename it, or request .properties");
    }
}
